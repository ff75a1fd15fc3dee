import type { ApiSearch } from "../api";
import type { FollowingFrontEnd } from "../observer/operations/follow-search";
import { type CommandContext, MAX_ROWS } from "./command-context";
import { EXIT } from "./exit-codes";
import { formatHitLine } from "./output/data";
import { printJsonLines } from "./output/json-lines";
import { printNote, printWarning } from "./output/messages";

/** `search --follow`: prints each new match as one line, until it is stopped or has printed `--limit` of them. */
export async function runFollow(context: CommandContext): Promise<number> {
  const { invocation, terminal, progress } = context;
  const limit = Math.min(Number(invocation.options.limit ?? MAX_ROWS), MAX_ROWS);
  /** Each look repeats the caveats of the earlier ones. */
  const said = new Set<string>();
  let hasBegun = false;
  let isPartial = false;
  let failure: string | undefined;

  async function takeLook({ hits, coverage, hint }: ApiSearch<string>): Promise<void> {
    progress.clear();
    if (!hasBegun) printNote("Following new matches. Press Ctrl-C to stop.", terminal);
    else if (failure) printNote("Following again.", terminal);
    hasBegun = true;
    failure = undefined;
    if (invocation.format === "table") terminal.out.writeLines(hits.map((hit) => formatHitLine(hit, terminal)));
    else if (hits.length) printJsonLines(hits, terminal);
    const gaps = coverage.gaps.filter(({ state }) => state !== "scanning");
    isPartial = gaps.length > 0;
    for (const { why } of gaps) if (said.size < said.add(why).size) printWarning("partial", why, terminal);
    if (hint && said.size < said.add(hint).size) printWarning("hint", hint, terminal);
    await context.drain();
  }

  function noteFailure(why: string): void {
    progress.clear();
    if (why !== failure) printWarning("warning", `${why} Trying again.`, terminal);
    failure = why;
  }

  const hooks: Partial<FollowingFrontEnd<string>> = { followOutput: { takeLook, noteFailure } };
  await context.call("search", { limit }, hooks);
  progress.clear();
  return isPartial ? EXIT.partial : EXIT.complete;
}
