import assert from "node:assert/strict";
import type { Entry, MasterSample } from "../../../src/core/contract/locks";
import { verbatim } from "../../../src/core/text";
import type { Convention } from "../../../src/features/locks/convention";
import { selectConventions } from "../../../src/features/locks/conventions";
import { ownConvention } from "../../../src/features/locks/conventions/own";
import { observe } from "../../../src/features/locks/observe";
import { LIMITS } from "../../../src/features/locks/rules";
import { judge } from "../../../src/features/locks/status";
import { bytes, children, hash, said } from "./entries";
import { CLIENT, OTHER } from "./queue-examples";

/** What is thought of one entry that one server has. */
function status(by: Convention, name: string, entry: Entry) {
  const entries = [entry];
  const server: MasterSample = { id: "server-1", sentAt: 1_000, receivedAt: 1_002, locks: [{ entries }] };
  const recognised = by.recognise(name, entries);
  const found = {
    id: name,
    name,
    bytes: bytes(name),
    database: undefined,
    by,
    confidence: recognised?.confidence ?? "guess",
    recognised: recognised?.how ?? verbatim("?"),
    isLibraryGuess: false,
    asked: false,
    isWatched: false,
    recall: () => undefined,
    hasActiveJob: false,
    expected: false,
    observations: [observe(by, name, server, { entries, subscribers: [] })],
    quorum: false,
    history: undefined,
    clients: new Map(),
  } as const;
  return judge(found, LIMITS).status;
}

const curator = selectConventions(["children"]).find(({ id }) => id === "curator-mutex") ?? assert.fail();

describe("locks of other systems than Redis", () => {
  it("are ephemeral sequential nodes in ZooKeeper: the first holds the lock, the others wait in their order", () => {
    const nodes = [
      [`_c_${OTHER}-lock-0000000007`, "10.0.0.1", "0x1a"],
      [`_c_${CLIENT}-lock-0000000009`, "10.0.0.2", "0x1b"],
    ] as const;
    const held = status(curator, "/locks/billing", children(nodes));
    assert.deepEqual([held.state, held.holders[0]?.id, held.ttlMs], ["held", "10.0.0.1 #7", null]);
    assert.deepEqual(held.waiters, { count: 1, exact: true, order: [{ id: "10.0.0.2 #9" }] });
    const evidence = held.evidence.map(said).join("\n");
    assert.match(evidence, /until it is released or its session ends/);
    assert.doesNotMatch(evidence, /PTTL/);
    const free = status(curator, "/locks/billing", children([]));
    assert.equal(free.state, "free");
    assert.match(free.evidence.map(said).join("\n"), /queue is empty/);
    assert.doesNotMatch(free.evidence.map(said).join("\n"), /key|does not exist/);
    const [[name, value]] = nodes;
    assert.equal(status(curator, "/locks/billing", children([[name, value]])).state, "leaked", "no session ends it");
  });

  it("of more readers than were read may be held by any of the others", () => {
    const readers = children([[`_c_${OTHER}-__READ__0000000001`, "10.0.0.1", "0x1a"]]);
    const readWrite = selectConventions(["children"]).find(({ id }) => id === "curator-read-write") ?? assert.fail();
    assert.equal(status(readWrite, "/locks/stock", { ...readers, length: 200 } as Entry).waiters, "unknown");
  });

  it("are rows with a time to live in Cassandra", () => {
    const row = ownConvention({ pattern: "locks.leases/*", type: "hash", holder: "owner", fencing: "version" });
    const held = status(row, "locks.leases/billing", hash({ owner: "worker-3", version: "12" }, 60_000));
    assert.deepEqual([held.state, held.holders[0]?.id, held.ttlMs, held.fencing], ["held", "worker-3", 60_000, "12"]);
  });
});
