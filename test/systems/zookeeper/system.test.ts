// @needs nothing @gate

import assert from "node:assert/strict";
import { createServer, type Socket } from "node:net";
import * as fc from "fast-check";
import { freePort } from "../../../dev/servers/process";
import { child, formatAddress, root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import { isFailure } from "../../../src/core/failure";
import { allowed, type Operation, requireAllowedType } from "../../../src/systems/zookeeper/allowed";
import { buffer, Frames, flag, int, long } from "../../../src/systems/zookeeper/client/jute";
import { digestResponse } from "../../../src/systems/zookeeper/client/login";
import { create, exists, getChildren, getData, remove, setData } from "../../../src/systems/zookeeper/client/requests";
import { zookeeper } from "../../../src/systems/zookeeper/system";
import { nameProblem } from "../../../src/systems/zookeeper/tree/target";
import { askEverything } from "../../support/contract";
import { NEVER, openSystem, type SessionOptions, using } from "../../support/session";

const ROOT = root("p", "zookeeper");
const GREETING = buffer(Buffer.concat([int(0), int(30_000), long(1n), buffer(Buffer.alloc(16)), flag(false)]));

/** Something at a port that opens sessions as ZooKeeper does, and gives other requests these answers. */
async function answering(
  answer: (socket: Socket, number: number) => void,
  use: (server: string) => Promise<void>,
  greeting: Uint8Array = GREETING,
): Promise<void> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    const frames = new Frames();
    let greeted = false;
    socket.on("data", (data) => {
      if (data.toString() === "srvr") return void socket.end("Zookeeper version: x\n");
      for (const frame of frames.take(data)) {
        if (greeted) answer(socket, frame.readInt32BE());
        else socket.write(greeting);
        greeted = true;
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  try {
    await use(`127.0.0.1:${typeof address === "object" ? address?.port : ""}`);
  } finally {
    for (const socket of sockets) socket.destroy();
    server.close();
  }
}

const open = (server: string, options: SessionOptions = {}) =>
  openSystem(zookeeper, "zookeeper", { servers: [server] }, options);

describe("ZooKeeper", () => {
  it("is sent what leaves no trace, and never a watch", () => {
    const looks = [exists("/a"), getData("/a"), getChildren("/a")];
    for (const { operation, body } of looks) {
      assert.ok(requireAllowedType(operation, body(""), "observe") > 0);
      const watching = Buffer.concat([body("").subarray(0, -1), flag(true)]);
      for (const access of ["observe", "edit"] as const)
        assert.throws(() => requireAllowedType(operation, watching, access), { code: "forbidden" });
    }
    const changes = [
      create("/a", new Uint8Array(), [], "persistent"),
      setData("/a", new Uint8Array(), 1),
      remove("/a", 1),
    ];
    for (const { operation, body } of changes) {
      assert.throws(() => requireAllowedType(operation, body(""), "observe"), { code: "forbidden" });
      assert.ok(requireAllowedType(operation, body(""), "edit") > 0);
    }
    for (const name of ["setACL", "multi", "reconfig", "addWatch", "toString"])
      assert.throws(() => requireAllowedType(name as Operation, Buffer.alloc(1), "edit"), { code: "forbidden" }, name);
    assert.equal(allowed.length, 2);
  });

  it("takes a list of servers, and a login that is complete", () => {
    assert.equal(zookeeper.check?.({ servers: ["zk-1:2181", "[::1]:2181"] }), undefined);
    assert.equal(zookeeper.check?.({ servers: ["zk-1"] })?.field, "servers[0]");
    assert.equal(zookeeper.check?.({ servers: ["zk-1:2181"], sasl: "digest-md5" })?.field, "user");
  });

  it("goes to a path", () => {
    const typed = (path: string) => {
      const address = zookeeper.goTo[0]?.parse(path, ROOT);
      return address && "path" in address ? formatAddress(address) : undefined;
    };
    assert.deepEqual(["/", "/a b/中", "a//b/", "/a/../b"].map(typed), [
      "cluster://p/zookeeper",
      "cluster://p/zookeeper/a%20b/中",
      "cluster://p/zookeeper/a/b",
      undefined,
    ]);
    assert.deepEqual(
      ["a", "é中", "\ue000", "🎁", "\ufffd", "\x7f"].map((name) => nameProblem(name) === undefined),
      [true, true, false, false, false, false],
    );
  });

  it("answers the challenge of DIGEST-MD5 as RFC 2831 says", () => {
    const challenge = 'realm="elwood.innosoft.com",nonce="OA6MG9tEQGm2hh",qop="auth",algorithm=md5-sess,charset=utf-8';
    const answer = digestResponse(challenge, { user: "chris", password: "secret" }, "OA6MHXh6VqTrRk");
    // Computed with Python's hashlib for the digest-uri zookeeper/zk-sasl-md5.
    assert.match(answer, /response=3d53f3e841d45c8a4dcf0f37c4725582,/);
    assert.throws(() => digestResponse("x", { user: "", password: "" }), RangeError);
  });

  it("puts frames together however they are cut", async () => {
    const frame = fc.uint8Array({ maxLength: 20 });
    await fc.assert(
      fc.property(fc.array(frame), fc.array(fc.integer({ min: 1, max: 30 })), (sent, cuts) => {
        const all = Buffer.concat(sent.map((bytes) => buffer(bytes)));
        const frames = new Frames();
        const found: number[][] = [];
        let at = 0;
        for (const length of [...cuts, all.length]) {
          for (const bytes of frames.take(all.subarray(at, at + length))) found.push([...bytes]);
          at += length;
        }
        assert.deepEqual(
          found,
          sent.map((bytes) => [...bytes]),
        );
      }),
    );
  });

  it("has a failure for whatever a server may answer", async () => {
    const addresses = [ROOT, child(ROOT, "a"), child(ROOT, "a", "..")];
    const reply = (number: number, ...rest: readonly Buffer[]) =>
      buffer(Buffer.concat([int(number), long(1n), int(0), ...rest]));
    const answers: readonly ((number: number) => Buffer)[] = [
      (number) => reply(number),
      (number) => reply(number, int(0x7fffffff)),
      (number) => reply(number, int(-5), Buffer.alloc(200, 0xff)),
      (number) => reply(number, buffer("x".repeat(100))),
      (number) => reply(number, Buffer.alloc(500)),
      (number) => reply(number + 1),
      () => int(0x7fffffff),
      () => int(-1),
      () => Buffer.alloc(3),
      () => Buffer.from("HTTP/1.1 400 Bad Request\r\n\r\n"),
    ];
    for (const answer of answers) {
      const send = (socket: Socket, number: number) => void socket.write(answer(number));
      // Opening has time enough on any machine.
      let timeout = 10_000;
      await answering(send, (server) =>
        using(open(server, { timeout: () => timeout }), (session) => {
          timeout = 50;
          return askEverything(session, addresses, async (call) => {
            await call?.catch((error: unknown) => assert.ok(isFailure(error), String(error)));
          });
        }),
      );
    }
  });

  it("says what else is at a port, and gives up on one that says nothing", async () => {
    const never = () => {};
    const met = (greeting: string | Uint8Array, code: string, timeout = 10_000) =>
      answering(
        never,
        (server) => assert.rejects(open(server, { timeout }), { name: "Failure", code }),
        Buffer.from(greeting),
      );
    await met("HTTP/1.1 400 Bad Request\r\n\r\n", "protocol");
    await met(Uint8Array.of(0x15, 3, 3, 0, 2, 2, 40), "tls");
    const garbage = { code: "protocol", message: /another program may be using it: check the field “servers”/ };
    await answering(never, (server) => assert.rejects(open(server), garbage), Buffer.alloc(64, 0x80));
    await met("", "timeout", 100);
    await assert.rejects(open(`127.0.0.1:${await freePort()}`), { name: "Failure", code: "refused" });
    let timeout = 10_000;
    await answering(never, (server) =>
      using(open(server, { timeout: () => timeout }), async (session) => {
        timeout = 100;
        await assert.rejects(session.children(ROOT, { limit: 1 }, NEVER), { name: "Failure", code: "timeout" });
      }),
    );
  });

  it("opens nothing more once it is closed", async () => {
    let greeted = 0;
    const sent = new SentLog();
    await answering(
      (socket) => void socket.destroy(),
      async (server) => {
        const session = await open(server, { sent });
        const asking = assert.rejects(session.children(ROOT, { limit: 1 }, NEVER), { name: "Failure" });
        await session.close();
        await asking;
        greeted = sent.after(0).filter(({ operation }) => operation === "createSession").length;
        await assert.rejects(session.children(ROOT, { limit: 1 }, NEVER), { code: "cancelled" });
      },
    );
    assert.equal(sent.after(0).filter(({ operation }) => operation === "createSession").length, greeted);
  });

  it("bounds an answer that never ends", async () => {
    const chunk = Buffer.alloc(1024 * 1024);
    const flood = (socket: Socket) => {
      socket.write(int(0x7000000));
      const more = () => void (socket.destroyed || socket.write(chunk, more));
      more();
    };
    await answering(flood, (server) =>
      using(open(server), async (session) => {
        await assert.rejects(session.children(ROOT, { limit: 1 }, NEVER), { name: "Failure" });
      }),
    );
  });
});
