import assert from "node:assert/strict";
import { type Address, formatAddress, parseAddress, toParentAddress } from "../../src/core/address";
import { listDetails, type Node, type Page, type Session } from "../../src/core/contract/system";
import { isComplete } from "../../src/core/coverage";
import { assertSameActions } from "./same-actions";
import { NEVER } from "./session";

/** Reads all rows below an address, page by page, after the scan is complete. */
async function rowsBelow(session: Session, parent: Address): Promise<readonly Node[]> {
  const limit = 7;
  let page: Page = await session.children(parent, { limit }, NEVER);
  while (!isComplete(page.coverage) && page.coverage.gaps[0]?.state !== "final")
    page = await session.children(parent, { limit, resume: true }, NEVER);
  const nodes = [...page.nodes];
  while (page.next !== undefined) {
    page = await session.children(parent, { limit, cursor: page.next }, NEVER);
    nodes.push(...page.nodes);
  }
  return nodes;
}

/**
 * Tests of the contract that all sessions keep. Call it in a suite with an open session of a real server.
 * @param top a row below the connection, with some levels below it that do not change during the test
 */
export function keepsTheContract(session: () => Session, top: Address): void {
  it("finds each row as its parent shows it, knows the rows above it, and gives it the same actions on a page", async () => {
    let seen = 0;
    const walk = async (above: readonly Address[]): Promise<void> => {
      for (const node of await rowsBelow(session(), above.at(-1) ?? top)) {
        seen++;
        const written = formatAddress(node.address);
        const address = parseAddress(written);
        assert.ok(address, written);
        assert.deepEqual(await session().find(address, NEVER), node, written);
        await assertSameActions(node);
        const known = session().ancestors?.(address) ?? prefixesOf(address);
        assert.deepEqual(known.slice(-above.length).map(formatAddress), above.map(formatAddress), written);
        if (!node.expandable) continue;
        const { parent = node } = await session().children(node.address, { limit: 1, withParent: true }, NEVER);
        // Only the records of a Kafka partition can make its row more precise.
        assert.deepEqual({ ...parent, detail: listDetails(parent) }, { ...node, detail: listDetails(node) }, written);
        await walk([...above, node.address]);
      }
    };
    await walk([top]);
    assert.ok(seen > 0);
  });

  it("ends with a failure as soon as the caller gives up", async () => {
    const calls: readonly ((signal: AbortSignal) => Promise<unknown>)[] = [
      (signal) => session().children(top, { limit: 5, refresh: true }, signal),
      (signal) => session().find(top, signal),
      (signal) => session().describe(top, signal),
      (signal) => session().check(signal),
    ];
    for (const call of calls) {
      const controller = new AbortController();
      const answer = call(controller.signal);
      controller.abort();
      await assert.rejects(answer, { name: "Failure", code: "cancelled" }, String(call));
    }
  });
}

function prefixesOf(address: Address): readonly Address[] {
  const parent = toParentAddress(address);
  return parent ? [...prefixesOf(parent), parent] : [];
}

/** Calls all methods of a session for each of these addresses. */
export async function askEverything(
  session: Session,
  addresses: readonly Address[],
  asked: (call: Promise<unknown> | undefined) => Promise<void>,
): Promise<void> {
  const range = { offset: 0, length: 10 };
  for (const address of addresses) {
    await asked(session.children(address, { limit: 5 }, NEVER));
    await asked(session.children(address, { limit: 5, filter: "*a*" }, NEVER));
    await asked(session.find(address, NEVER));
    await asked(session.describe(address, NEVER));
    await asked(session.read(address, range, NEVER));
    await asked(session.readValue?.(address, range, NEVER));
  }
  await asked(session.check(NEVER));
  await asked(session.rights?.(NEVER));
  await asked(session.servers?.(NEVER));
  await asked(session.health?.sample(NEVER));
}
