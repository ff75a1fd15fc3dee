import type { Address } from "../../src/core/address";
import type { Session } from "../../src/core/contract/system";
import { NEVER, say } from "./session";

/** Expands a row, and lists it again only if the probe says so, as a tree does. */
export async function expandLevel(session: Session, parent: Address, filter?: string, limit = 500) {
  let { nodes } = await session.children(parent, { limit, filter }, NEVER);
  let revision: string | undefined;
  const probe = async () => (await session.probe?.([{ parent, nodes, limit, filter }], NEVER))?.[0] ?? "never";
  return {
    probe,
    /** Each row as its name and its first fact. */
    async poll(): Promise<readonly string[]> {
      const signal = await probe();
      if (signal === "list" || (signal !== "never" && signal.revision !== revision)) {
        ({ nodes } = await session.children(parent, { limit, filter, isPoll: true, withParent: true }, NEVER));
        revision = signal === "list" ? undefined : signal.revision;
      }
      return nodes.map(({ label, detail = [] }) => [label, ...detail.slice(0, 1).map(say)].join(" "));
    },
  };
}
