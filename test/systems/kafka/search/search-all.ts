import type { SearchRequest, SearchSource, SearchStep } from "../../../../src/core/contract/search";
import { NEVER } from "../../../support/session";
import { at } from "../opened";

/** Goes on until nothing is left that it may read by itself. */
export async function searchAll(
  search: SearchSource | undefined,
  path: readonly string[],
  request: SearchRequest,
  { isPersistent = false } = {},
) {
  const hits: string[] = [];
  const steps: SearchStep[] = [];
  for (let cursor: string | undefined; ;) {
    const step: SearchStep = await (search as SearchSource).search(at(...path), { ...request, cursor }, NEVER);
    steps.push(step);
    hits.push(...step.hits.map(({ address }) => address.path.slice(1).join("/")));
    cursor = step.cursor;
    const goesOn = step.state === "searching" || (isPersistent && step.state === "paused");
    if (!goesOn || cursor === undefined) return { hits, steps, last: step };
  }
}
