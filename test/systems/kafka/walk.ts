import type { Address } from "../../../src/core/address";
import { LIST_TAB } from "../../../src/core/contract/place-page";
import type { Session } from "../../../src/core/contract/system";
import { NEVER } from "../../support/session";
import { at } from "./opened";

/** Looks at everything there is: every page, row, tooltip, document and table. Returns how many rows it has seen. */
export async function lookAtAll(session: Session, parent: Address = at()): Promise<number> {
  let seen = 0;
  for (let cursor: string | undefined, more = true; more;) {
    const page = await session.children(parent, { limit: 50, cursor, refresh: true }, NEVER);
    for (const node of page.nodes) {
      seen++;
      await session.find(node.address, NEVER);
      await session.describe(node.address, NEVER);
      if (node.opens === "listTable") await session.pages?.readTab(at(), LIST_TAB, NEVER);
      if (node.readable) await session.read(node.address, { offset: 0, length: 1_000 }, NEVER);
      if (node.expandable) seen += await lookAtAll(session, node.address);
    }
    cursor = page.next;
    more = cursor !== undefined;
  }
  return seen;
}
