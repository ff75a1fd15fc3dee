import assert from "node:assert/strict";
import type { OwnNeighbour } from "../../../../dev/servers/neighbours/neighbour";
import { amqpPort } from "../../../../dev/servers/neighbours/rabbitmq-shop";
import { healthOf } from "../../../support/health";
import { using } from "../../../support/session";
import { eventually } from "../../../workbench/eventually";
import { opened } from "../opened";

export function isHealthyAlone(server: () => OwnNeighbour): void {
  it("is available, tolerates no failure and raises no alarm", () =>
    using(opened(server()), async (session) => {
      const read = () => healthOf(session);
      const health = await eventually("the node's statistics", read, ({ missing }) => !missing.length);
      const id = `localhost:${amqpPort(server().dir)}`;
      assert.deepEqual(
        [health.summary, health.critical, health.findings],
        ["Available, tolerates 0 failures", [id], []],
      );
      assert.deepEqual(
        health.quorums.map(({ name, protocol, leader }) => [name, protocol, leader]),
        [
          ["audit", "Stream", id],
          ["payments", "Raft", id],
        ],
      );
      assert.deepEqual(health.balance, [{ what: "queues", shares: [{ node: id, value: 7 }] }]);
    }));
}
