// @needs nothing
import assert from "node:assert/strict";
import { createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { DIRECT } from "../../../dev/servers/neighbours/mongodb";
import { child, formatAddress, root } from "../../../src/core/address";
import { SentLog } from "../../../src/core/contract/sent";
import { isFailure } from "../../../src/core/failure";
import { allowEdits, allowLooking, STATISTICS } from "../../../src/systems/mongodb/allowed";
import { documentsIn, TYPE } from "../../../src/systems/mongodb/bson/elements";
import { formatJson } from "../../../src/systems/mongodb/bson/json";
import { parseDocument } from "../../../src/systems/mongodb/bson/parse";
import { binaryValue, encodeDocument, type Fields, int32 } from "../../../src/systems/mongodb/bson/write";
import { Driver } from "../../../src/systems/mongodb/client/driver";
import { isOwn } from "../../../src/systems/mongodb/client/srv";
import { mongodb } from "../../../src/systems/mongodb/system";
import { askEverything } from "../../support/contract";
import { pagedLabels } from "../../support/pages";
import { NEVER, openSystem, say, using } from "../../support/session";

const ROOT = root("p", "mongodb");
const OP_QUERY = 2004;

/** Something at a port that answers each command with whole documents, or with any bytes. */
async function answering(
  answer: (command: string, id: Buffer, request: Buffer) => Buffer | undefined,
  use: (url: string, connections: () => number) => Promise<void>,
) {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    socket.on("data", (data) => {
      for (let at = 0; at + 26 < data.length; at += Math.max(1, data.readInt32LE(at))) {
        const isHandshake = data.readInt32LE(at + 12) === OP_QUERY;
        const name = isHandshake ? "ismaster" : data.toString("latin1", at + 26, data.indexOf(0, at + 26));
        const said = answer(name, data.subarray(at + 4, at + 8), data.subarray(at));
        if (said) socket.write(said);
        const isCut = said && said.length > 21 && said.length < said.readInt32LE(0);
        if (!said || isCut) socket.end();
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  try {
    const url = `mongodb://127.0.0.1:${typeof address === "object" ? address?.port : ""}`;
    await use(url, () => [...sockets].filter((socket) => !socket.readableEnded && !socket.destroyed).length);
  } finally {
    for (const socket of sockets) socket.destroy();
    server.close();
  }
}

function message(id: Buffer, document: Buffer): Buffer {
  const head = Buffer.concat([int32(21 + document.length), int32(1), id, int32(2013), int32(0), Buffer.of(0)]);
  return Buffer.concat([head, document]);
}

const STANDALONE = { ok: 1, isWritablePrimary: true, version: "8.0", minWireVersion: 0, maxWireVersion: 25 };
const HELLO = encodeDocument(STANDALONE);
const open = (url: string, options = {}) => openSystem(mongodb, "mongodb", { url }, options);

describe("what is sent to MongoDB", () => {
  const find = { filter: {}, limit: 5, batchSize: 6, maxTimeMS: 100, $db: "d" };

  it("is a command that looks, within a time limit", () => {
    const aggregate = { aggregate: "c", pipeline: STATISTICS, cursor: {}, maxTimeMS: 1, $db: "d" };
    const fine: readonly Fields[] = [
      { find: "c", ...find },
      { hello: 1, $db: "admin" },
      aggregate,
      { listDatabases: 1, $db: "admin" },
    ];
    for (const command of fine) assert.ok(allowLooking(encodeDocument(command)));
    const others: readonly Fields[] = [
      { find: "c", ...find, maxTimeMS: 0 },
      { find: "c", ...find, limit: 0 },
      { find: "c", ...find, noCursorTimeout: true },
      { getMore: 1n, collection: "c", lsid: { id: 1 } },
      { find: "c", ...find, tailable: true },
      { find: "c", ...find, lsid: { id: 1 } },
      { find: "c", ...find, filter: { $or: [{ a: 1 }, { $where: "sleep(1000)" }] } },
      { find: "c", ...find, filter: { $expr: { $function: { body: "x", args: [], lang: "js" } } } },
      { ...aggregate, pipeline: [{ $match: {} }, { $out: "other" }] },
      { ...aggregate, pipeline: [{ $collStats: { storageStats: {} } }, { $merge: "other" }] },
      ...["insert", "update", "delete", "drop", "dropDatabase", "endSessions", "shutdown", "eval", "toString", ""].map(
        (name) => ({ [name]: "c", $db: "d" }),
      ),
    ];
    for (const command of others) assert.throws(() => allowLooking(encodeDocument(command)), { code: "forbidden" });
  });

  it("is logged, and checked before it reaches the socket, including the driver's own requests", async () => {
    const received: string[] = [];
    const answer = (command: string, id: Buffer) => {
      received.push(command);
      return message(id, HELLO);
    };
    await answering(answer, async (url) => {
      const server = { host: "127.0.0.1", port: Number(new URL(url).port) };
      const forbid = () => allowLooking(encodeDocument({}));
      await assert.rejects(new Driver(server, { ...DIRECT, permit: forbid }).connect(NEVER), { code: "forbidden" });
      const log = new SentLog();
      const driver = new Driver(server, { ...DIRECT, permit: allowLooking, log });
      await driver.connect(NEVER);
      await assert.rejects(driver.send(Buffer.from("d"), { drop: "c" }, NEVER), { code: "forbidden" });
      await driver.send(Buffer.from("d"), { buildInfo: 1 }, NEVER);
      driver.close();
      assert.deepEqual(received, ["ismaster", "ismaster", "buildInfo"]);
      assert.deepEqual(
        log.after(0).map((call) => [call.operation, call.outcome, call.received]),
        received.map((name) => [name, "answered", HELLO.length + 21]),
      );
    });
  });

  it("changes one document per statement, as a whole, and only in an edit", () => {
    const change = (written: string) => allowEdits(parseDocument(written));
    const fine = [
      "{insert: 'c', documents: [{}, {}], ordered: false}",
      "{delete: 'c', deletes: [{q: {}, limit: 1}]}",
      "{update: 'c', updates: [{q: {}, u: {_id: 1}}]}",
    ];
    for (const written of fine) assert.ok(change(written));
    const others = [
      "{delete: 'c', deletes: [{q: {}, limit: 1}, {q: {}, limit: 0}]}",
      "{delete: 'c', deletes: [{q: {}, limit: 0}]}",
      "{update: 'c', updates: [{q: {}, u: {$set: {a: 1}}}]}",
      "{update: 'c', updates: [{q: {}, u: {a: 1}, multi: true}]}",
      "{update: 'c', updates: [{q: {}, u: {a: 1}, upsert: true}]}",
      "{update: 'c', updates: [{q: {}, u: [{$set: {a: 1}}]}]}",
      "{findAndModify: 'c', remove: true}",
    ];
    for (const written of others) assert.throws(() => change(written), { code: "forbidden" }, written);
  });
});

describe("the URL of a MongoDB", () => {
  const problem = (url: string, more = {}) => mongodb.check?.({ url, ...more });

  it("is written as for any client, without the login", () => {
    const urls = [
      "mongodb://localhost",
      "mongodb://a:1,[::1]:2,c/shop?replicaSet=rs0&retryWrites=true",
      "mongodb+srv://c0.example.com/",
    ];
    for (const url of urls) assert.equal(problem(url), undefined, url);
    for (const url of [
      "",
      "localhost",
      "http://a",
      "mongodb://",
      "mongodb://a:0",
      "mongodb+srv://a:1",
      "mongodb+srv://a/?tls=false",
    ])
      assert.equal(problem(url)?.field, "url", url);
    const withLogin = problem("mongodb://ann:secret@a")?.why;
    assert.match(say(withLogin), /must not contain a username/);
    assert.equal(mongodb.fields[0]?.complete?.("mongo-1"), "mongodb://mongo-1:27017");
  });

  it("names every server that gets the login, and turns on TLS", () => {
    assert.equal(mongodb.endpoint({ url: "mongodb://b,A:1/?x=1" }), "a:1,b:27017");
    const servers = mongodb.servers?.({ url: "mongodb://a,b/?tls=true", ca: "/ca.pem" }) ?? [];
    assert.deepEqual(
      servers.map(({ host, tls }) => [host, tls?.ca]),
      [
        ["a", "/ca.pem"],
        ["b", "/ca.pem"],
      ],
    );
    assert.equal(problem("mongodb://a", { ca: "/ca.pem" })?.field, "ca");
    assert.equal(problem("mongodb+srv://a.example.com", { ca: "/ca.pem" }), undefined);
    assert.equal(mongodb.endpoint({ url: "mongodb+srv://C0.example.com/shop" }), "mongodb+srv://c0.example.com");
  });

  it("leads only to servers of its own domain, where DNS names them", () => {
    const own = (srv: string, ...servers: readonly string[]) => servers.map((server) => isOwn(server, srv));
    assert.deepEqual(own("c0.ab.example.com", "s1.AB.example.com", "s1.example.com", "ab.example.com"), [
      true,
      false,
      false,
    ]);
    assert.deepEqual(own("example.com", "s1.example.com", "other.com", "notexample.com"), [true, false, false]);
    assert.deepEqual(own("localhost", "a.localhost", "evil.test"), [true, false]);
  });

  it("leads to a collection or a document that somebody types", () => {
    const typed = (name: string) => {
      const address = mongodb.goTo[0]?.parse(name, ROOT);
      return address && "path" in address ? formatAddress(address) : undefined;
    };
    assert.deepEqual(["shop.orders/O-700042", "shop.a.b", "shop", "a.b/c/d", ""].map(typed), [
      "cluster://p/mongodb/shop/orders/O-700042",
      "cluster://p/mongodb/shop/a.b",
      "cluster://p/mongodb/shop",
      "cluster://p/mongodb/a/b/c~2Fd",
      undefined,
    ]);
  });
});

describe("a server that is no MongoDB, or a broken one", () => {
  it("is explained", async () => {
    await answering(
      () => Buffer.from("HTTP/1.1 400 Bad Request\r\n\r\n"),
      (url) => assert.rejects(open(url), { code: "protocol", message: /web server/ }),
    );
    await answering(
      () => undefined,
      (url) => assert.rejects(open(url), { code: "closed", message: /may require TLS/ }),
    );
    for (const greeting of ["ERROR\r\n", "220 ready\r\n"])
      await answering(
        () => Buffer.from(greeting),
        (url) => assert.rejects(open(url), { code: "protocol", message: /does not use the MongoDB wire protocol/ }),
      );
    await answering(
      () => Buffer.from([21, 3, 3, 0, 2, 2, 70]),
      (url) => assert.rejects(open(url, { timeout: 400 }), { name: "Failure" }),
    );
    let stopped = "";
    await answering(
      () => undefined,
      async (url) => {
        stopped = url;
      },
    );
    await assert.rejects(open(stopped), { code: "refused" });
  });

  it("that breaks off in the middle of an answer is still a MongoDB", async () => {
    const answer = (command: string, id: Buffer) =>
      message(id, HELLO).subarray(0, command === "listDatabases" ? 30 : undefined);
    await answering(answer, (url) => assert.rejects(open(url), { code: "closed", message: /closed the connection\./ }));
  });

  it("keeps no connection of a closed session, whenever a caller has given up", async () => {
    const answer = (_command: string, id: Buffer) => message(id, HELLO);
    await answering(answer, async (url, connections) => {
      const session = await open(url);
      await assert.rejects(session.children(ROOT, { limit: 1 }, AbortSignal.abort()), { code: "cancelled" });
      await session.close();
      for (let wait = 0; connections() && wait < 50; wait++) await sleep(20);
      assert.equal(connections(), 0);
    });
  });

  it("that never answers ends with the call, and closes its socket", async () => {
    await answering(
      () => Buffer.alloc(0),
      async (url, connections) => {
        await assert.rejects(open(url, { timeout: 200 }), { code: "timeout" });
        while (connections()) await sleep(20);
      },
    );
  });

  const corruptions = [
    ["claims 2 GB", 0, 2 ** 31 - 1],
    ["has no length", 0, 0],
    ["belongs to another request", 8, -1],
    ["is compressed", 12, 2012],
    ["has a document of negative length", 21, -1],
  ] as const;
  for (const [what, offset, value] of corruptions)
    it(`is rejected if a response ${what}`, async () => {
      for (const corrupted of ["ismaster", "listDatabases"]) {
        const answer = (command: string, id: Buffer) => {
          const response = message(id, HELLO);
          if (command === corrupted) response.writeInt32LE(value, offset);
          return response;
        };
        await answering(answer, (url) => assert.rejects(open(url), { code: "protocol" }));
      }
    });

  it("is rejected if it is older than 4.2", () =>
    answering(
      (_command, id) => message(id, encodeDocument({ ...STANDALONE, maxWireVersion: 7 })),
      (url) => assert.rejects(open(url), { code: "unsupported", message: /MongoDB 4\.2/ }),
    ));

  it("gets no password proof if it asks for too few or too many SCRAM iterations", async () => {
    for (const iterations of [1, 1_000_001]) {
      const challenge = { conversationId: 1, payload: binaryValue(Buffer.from(`r=abc,s=c2FsdA==,i=${iterations}`)) };
      for (const speculativeAuthenticate of [challenge, undefined]) {
        const received: string[] = [];
        const answer = (command: string, id: Buffer) => {
          received.push(command);
          return message(
            id,
            encodeDocument({ ...STANDALONE, ...(command === "ismaster" ? { speculativeAuthenticate } : challenge) }),
          );
        };
        await answering(answer, (url) => {
          const session = openSystem(
            mongodb,
            "mongodb",
            { url, user: "ann" },
            { secrets: { password: "scram-canary" } },
          );
          return assert.rejects(session, { code: "authentication" });
        });
        assert.ok(!received.includes("saslContinue"));
      }
    }
  });

  it("must prove that it knows the password of a user whose name needs escaping", async () => {
    const getsProof = {
      "r=NONCEx,s=c2FsdA==,i=4096": true,
      "r=NONCEx,s=c2FsdA==,i=4095": false,
      "r=NONCEx,s=c2FsdA==,i=1000001": false,
      "r=other,s=c2FsdA==,i=4096": false,
      "": false,
    };
    for (const [challenge, expected] of Object.entries(getsProof)) {
      const received: string[] = [];
      const answer = (command: string, id: Buffer, request: Buffer) => {
        received.push(command);
        const [, nonce = ""] = /,r=([\w-]+)/.exec(request.toString()) ?? [];
        const payload = command === "saslStart" ? challenge.replace("NONCE", nonce) : "v=d3Jvbmc=";
        return message(id, encodeDocument({ ...STANDALONE, done: true, payload: binaryValue(Buffer.from(payload)) }));
      };
      await answering(answer, (url) => {
        const session = openSystem(mongodb, "mongodb", { url, user: "a,b" }, { secrets: { password: "scram-canary" } });
        return assert.rejects(session, /could not prove/);
      });
      assert.equal(received.includes("saslContinue"), expected, challenge);
    }
  });

  it("cannot use up the memory with millions of tiny values", () => {
    const body = Buffer.alloc(2 * 3_000_000, Buffer.from([0x0a, 0]));
    const document = Buffer.concat([int32(body.length + 5), body, Buffer.of(0)]);
    assert.throws(() => formatJson(document), { code: "tooLarge" });
    assert.throws(() => documentsIn({ type: TYPE.array, bytes: document }), { code: "tooLarge" });
  });

  it("has a failure for whatever it answers", async () => {
    const addresses = [
      ROOT,
      child(ROOT, "d"),
      child(ROOT, "d", "c"),
      child(ROOT, "d", "c", "1"),
      child(ROOT, "d", "c", "1", "x"),
    ];
    const documents = fc.oneof(
      fc
        .constantFrom(
          "{ok: 1}",
          "{ok: 1, cursor: 5}",
          "{ok: 1, cursor: {id: NumberLong(5), ns: 'd.c', firstBatch: [{}, 1, {name: 5}, {_id: {}}, {name: '../../x', type: 'view'}]}}",
          "{ok: 1, databases: [{name: 'd', sizeOnDisk: 'x'}], cursor: {firstBatch: [{_id: 1, storageStats: {count: NaN, size: -1}}]}}",
          "{ok: 0}",
          "{ok: 0, code: 13, errmsg: 'no'}",
        )
        .map(parseDocument),
      fc.uint8Array({ maxLength: 30 }).map((bytes) => Buffer.from(bytes)),
      // A length that claims 2 GB, and a name without an end.
      fc.constantFrom(Buffer.from("ffffff7f0261000000000000", "hex"), Buffer.from("0a0000000261616161610000", "hex")),
    );
    await fc.assert(
      fc.property(documents, async (document) => {
        const greeting = new Set(["hello", "buildInfo", "listDatabases"]);
        let greeted = 0;
        let timeout = 10_000;
        const answer = (command: string, id: Buffer) =>
          message(id, command === "ismaster" || (greeting.has(command) && greeted++ < 3) ? HELLO : document);
        await answering(answer, (url) =>
          using(open(url, { timeout: () => timeout, sent: new SentLog() }), (session) => {
            timeout = 2_000;
            return askEverything(session, addresses, async (call) => {
              await call?.catch((error: unknown) => assert.ok(isFailure(error), String(error)));
            });
          }),
        );
      }),
      { numRuns: 40 },
    );
  });
});

describe("a MongoDB-compatible server", () => {
  const listing = {
    databases: [{ name: "admin" }, { name: "d" }],
    cursor: { id: 0n, firstBatch: [{ name: "c", _id: "x" }] },
  };

  for (const fault of ["hangs up", "is silent", "refuses"])
    it(`is browsed although it ${fault} at optional commands`, async () => {
      const optional = fault === "is silent" ? ["aggregate"] : ["aggregate", "buildInfo", "hello", "listIndexes"];
      const answer = (command: string, id: Buffer) => {
        if (!optional.includes(command)) return message(id, encodeDocument({ ...STANDALONE, ...listing }));
        if (fault === "refuses") return message(id, encodeDocument({ ok: 0, code: 59 }));
        return fault === "is silent" ? Buffer.alloc(0) : undefined;
      };
      await answering(answer, (url) =>
        using(open(url), async (session) => {
          assert.deepEqual(await pagedLabels(session, ROOT, 1), ["d", "admin"]);
          assert.deepEqual(await pagedLabels(session, child(ROOT, "d"), 5), ["c"]);
          if (fault === "is silent") return;
          assert.deepEqual(await pagedLabels(session, child(ROOT, "d", "c"), 5), ["x"]);
          assert.equal(say((await session.describe(child(ROOT, "d", "c"), NEVER))[0]?.value), "unknown");
        }),
      );
    });

  it("is named, and gets no projection, if it is FerretDB 1", async () => {
    const projected: boolean[] = [];
    const answer = (command: string, id: Buffer, request: Buffer) => {
      if (command === "aggregate") projected.push(request.includes("$project"));
      return message(id, encodeDocument({ ...STANDALONE, ...listing, ferretdbVersion: "v1.24.2" }));
    };
    await answering(answer, (url) =>
      using(open(url), async (session) => {
        await pagedLabels(session, child(ROOT, "d"), 5);
        assert.deepEqual([say((await session.check(NEVER))[0]?.value), projected], ["FerretDB v1.24.2", [false]]);
      }),
    );
  });
});
