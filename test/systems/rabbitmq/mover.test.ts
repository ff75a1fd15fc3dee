// A real server cannot be made to lose its target, or to return a message, at a chosen point within a batch.
import assert from "node:assert/strict";
import type { ChannelEvent } from "../../../src/systems/rabbitmq/client/channel";
import { ContentHeader } from "../../../src/systems/rabbitmq/client/content-header";
import type { SourceQueue } from "../../../src/systems/rabbitmq/edits/limits";
import { type MoveChannel, Mover, type Router } from "../../../src/systems/rabbitmq/edits/mover";
import { Republisher } from "../../../src/systems/rabbitmq/edits/republisher";
import { NEVER, say } from "../../support/session";

/** What the target does with a message. "fails" dead-letters it to the head of the source. */
type Fate = "kept" | "unroutable" | "refused" | "fails";

const buildQueue = (name: string): SourceQueue => ({
  ...{ vhost: "/", name, shownName: name, type: "classic", state: "running", serverVersion: "4.2.5" },
  ...{
    isPolicyKnown: true,
    hasRetention: false,
    isTemporary: false,
    maxPriority: 9,
    deadLetterRoute: { exchange: "dead" },
  },
});

/** Moves numbered messages with a priority, and records which were published and acknowledged. */
async function move(length: number, decide: (number: number) => Fate, priority = 1) {
  const header = new ContentHeader(Buffer.from([...Buffer.alloc(12), 0x08, 0, priority]));
  const ready = Array.from({ length }, (_, number) => ({ number, header }));
  const events: ChannelEvent[] = [];
  const [published, acked, marked]: [number[], number[], number[]] = [[], [], []];
  const channel: MoveChannel = {
    connection: { request: (_, run) => run(), close: async () => {} },
    get() {
      const next = ready.shift();
      const tag = Buffer.from(`${next?.number}`);
      events.push(
        next
          ? { kind: "delivery", delivery: { tag, body: [tag], header: next.header, remaining: ready.length } }
          : { kind: "empty" },
      );
    },
    async publish(_, encoded, [body]) {
      const message = { number: Number(body), header: new ContentHeader(encoded) };
      const [fate, sequence] = [decide(message.number), BigInt(published.push(message.number))];
      if (message.header.moveId) marked.push(message.number);
      if (fate === "fails") ready.unshift(message);
      if (fate === "unroutable") events.push({ kind: "returned" });
      events.push({ kind: "confirm", accepted: fate !== "refused", sequence, multiple: false });
      return sequence;
    },
    next: async () => events.shift() ?? assert.fail("no response is pending"),
    ack: (tag) => void acked.push(Number(tag)),
    flush: async () => {},
    countReady: () => assert.fail("no length limit"),
    assertMayPublish: () => assert.fail("no delivery limit"),
    publishConfirmed: () => assert.fail("no delivery limit"),
  };
  const target = buildQueue("target");
  const router: Router = {
    targets: [target],
    usesDefaultExchange: true,
    checkRoom() {},
    find: async () => ({ exchange: "", key: "target", target }),
  };
  const result = await new Mover(channel, new Republisher(buildQueue("source"), {}, false, "id"), router).run(
    NEVER,
    () => {},
  );
  return { ...result, published, acked, marked };
}

describe("a move between RabbitMQ's queues", () => {
  for (const [fate, reason] of [
    ["unroutable", /target no longer exists/],
    ["refused", /target accepts no more/],
  ] as const)
    for (const kept of [[], [0, 1, 2]])
      it(`acknowledges no message that is ${fate} after ${kept.length} have arrived`, async () => {
        const { acked, moved, left, failed } = await move(10, (number) => (number < kept.length ? "kept" : fate));
        assert.deepEqual([acked, moved, left], [kept, kept.length, 10 - kept.length]);
        assert.match(failed[0]?.message ?? "", reason);
      });

  it("says that a message may be in both queues if it arrived after an unroutable one", async () => {
    const { acked, left, failed } = await move(3, (number) => (number === 1 ? "unroutable" : "kept"));
    assert.deepEqual([acked, left, failed[0]?.unconfirmed], [[0], undefined, true]);
  });

  it("sends a message once although it comes back ahead of the others", async () => {
    const { published, acked, moved, left, warnings } = await move(4, (number) => (number ? "kept" : "fails"));
    assert.deepEqual([published, acked, moved, left], [[0, 1, 2, 3], [0, 1, 2, 3], 4, 0]);
    assert.deepEqual(warnings.map(say), ["At least 1 message has failed again, and is back in source."]);
  });

  it("stops with a true count when over 1,000 have come back", async () => {
    const { published, moved, left, failed } = await move(3_000, () => "fails");
    assert.deepEqual([new Set(published).size, published.length, left], [moved, moved, 3_000 - moved]);
    assert.match(failed[0]?.message ?? "", /get ahead of the others/);
  });

  it("adds no header to a message that cannot overtake others", async () => {
    assert.deepEqual((await move(3, () => "kept", 0)).marked, []);
  });
});
