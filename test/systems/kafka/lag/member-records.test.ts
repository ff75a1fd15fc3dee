import assert from "node:assert/strict";
import { findLibrary } from "../../../../src/features/lag/member-library";
import { listMembers, readMemberRecord } from "../../../../src/systems/kafka/lag/member-records";
import { writeRecord } from "./past/log-records";

/** What real clients have sent after the topics: Java 4.3, kafka-python 3.0 and aiokafka 0.15, and librdkafka 2.16. */
const SUBSCRIPTIONS = {
  java: { version: "0003", rest: "ffffffff00000000ffffffffffff" },
  python: { version: "0000", rest: "00000000" },
  librdkafka: { version: "0003", rest: "0000000000000000ffffffff0000" },
};

function identify(group: string, client: keyof typeof SUBSCRIPTIONS): string | undefined {
  const { version, rest } = SUBSCRIPTIONS[client];
  const member = {
    memberId: "m",
    groupInstanceId: null,
    clientId: "consumer-orders-1",
    clientHost: "/127.0.0.1",
    rebalanceTimeout: 300_000,
    sessionTimeout: 45_000,
    subscription: Buffer.from(`${version}00000001000174${rest}`, "hex"),
    assignment: Buffer.alloc(0),
  };
  const state = { protocolType: "consumer", generation: 1, protocol: "range", currentStateTimestamp: -1n };
  const record = readMemberRecord(writeRecord("2", { group }, { ...state, leader: "m", members: [member] }, 3));
  const [read] = listMembers(record ?? assert.fail());
  assert.deepEqual(read?.topics, ["t"]);
  return findLibrary(read).name;
}

describe("a member with the client ID consumer-orders-1", () => {
  it("is Java only in the group orders", () =>
    assert.deepEqual([identify("orders", "java"), identify("billing", "java")], ["Java", undefined]));

  it("is unknown if Python or librdkafka has written its subscription", () =>
    assert.deepEqual([identify("orders", "python"), identify("orders", "librdkafka")], [undefined, undefined]));
});
