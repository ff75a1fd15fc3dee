import assert from "node:assert/strict";
import type { Socket } from "node:net";
import { isFailure } from "../../../src/core/failure";
import { serverAt } from "../../../src/systems/kit/connection/declare-servers";
import { parseSrvr } from "../../../src/systems/zookeeper/client/four-letter-words";
import { askWord } from "../../../src/systems/zookeeper/health/requests";
import { NEVER, sessionContext } from "../../support/session";
import { listen } from "../kafka/fake-broker";

const HANG_UPS = { closes: (socket: Socket) => socket.end(), resets: (socket: Socket) => socket.resetAndDestroy() };

for (const [how, hangUp] of Object.entries(HANG_UPS)) {
  describe(`a ZooKeeper that ${how} the connection of srvr`, () => {
    /** Returns the mode and the number of requests. */
    async function askMode(hangUps: number) {
      let requests = 0;
      const { port, close } = await listen((socket) =>
        socket.once("data", () => {
          if (requests++ < hangUps) hangUp(socket);
          else socket.end("This ZooKeeper instance is not currently serving requests\n");
        }),
      );
      const server = serverAt("ZooKeeper", "servers", { host: "127.0.0.1", port }, {});
      const context = sessionContext({}, { timeout: 600_000 });
      const status = await askWord(context, server, "srvr", parseSrvr, NEVER).finally(close);
      return [isFailure(status) ? "failed" : status.mode, requests];
    }

    it("is asked again, since it may just have left the quorum", async () => {
      assert.deepEqual(await askMode(0), ["looking", 1]);
      assert.deepEqual(await askMode(1), ["looking", 2]);
    });

    it("is not asked a third time", async () => {
      assert.deepEqual(await askMode(2), ["failed", 2]);
    });
  });
}
