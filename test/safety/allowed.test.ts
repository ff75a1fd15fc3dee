// @needs nothing @gate

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join, sep } from "node:path";
import * as fc from "fast-check";
import { formatAllowedRequests } from "../../scripts/manual/allowed-table";
import { verbatim } from "../../src/core/text";
import { systems } from "../../src/systems/index";
import { ALLOWED as KAFKA, LOGIN } from "../../src/systems/kafka/allowed";
import { api } from "../../src/systems/kafka/client/protocol/schema";
import { openTransport } from "../../src/systems/kafka/client/transport/kafkajs";
import { ALLOWED, type Command, fullName } from "../../src/systems/redis/allowed";
import { Client } from "../../src/systems/redis/client/client";
import { GuardedRedis } from "../../src/systems/redis/client/guarded";
import { filesEnding } from "../support/files";
import { sessionContext } from "../support/session";
import { fakeBroker } from "../systems/kafka/fake-broker";
import { met } from "../systems/redis/stranger";
import { NEVER } from "./looking";

const top = join(__dirname, "..", "..");
const source = join(top, "src");

describe("the list in the manual", () => {
  it("is what the clients enforce (npm run manifest writes it)", () => {
    const readme = readFileSync(join(top, "docs/reference/allowed-requests.md"), "utf8");
    assert.ok(readme.includes(formatAllowedRequests()));
    for (const name of ["GET LISTSTATUS", "SCAN", "Fetch", "AUTH"]) assert.ok(readme.includes(`, ${name},`), name);
    for (const { title, allowed } of systems) assert.ok([...(allowed[0]?.names ?? [])].length > 0, title);
  });
});

describe("the way to a socket", () => {
  const files = [".ts", ".tsx"]
    .flatMap((ending) => filesEnding(source, ending))
    .map((file) => file.slice(top.length + 1).replaceAll(sep, "/"));
  const users = (pattern: RegExp) => files.filter((file) => pattern.test(readFileSync(join(top, file), "utf8"))).sort();
  /** imports that stay in the code; a type is gone when it runs */
  const importing = (name: string) =>
    users(
      new RegExp(
        `^import (?!type )[^;]*?["'](?:node:)?(?:${name})(?:/[^"']*)?["']|(?:import|require)\\(["'](?:node:)?(?:${name})["'/]`,
        "m",
      ),
    );

  const SOCKETS = "net|tls|http|https|http2|dgram|quic|undici|ws";
  const under = (folder: string, ...names: string[]) => names.map((name) => `src/${folder}/${name}.ts`);
  const MONGODB_DRIVER = under("systems/mongodb/client", "driver-sockets", "driver", "guarded-connection");

  it("is the dialer", () => {
    assert.deepEqual(importing(`${SOCKETS}|socks`), [
      ...under("agents/bridge", "call-window", "listen"), // a Unix socket or named pipe to the editor's window
      "src/connections/connection-test/server-steps.ts", // isIP
      ...under("connections/containers", "engine-client", "relay/local-sockets"), // the engine, and a relay's local end
      ...under("connections/dialer", "proxy/handshakes", "socket", "ssh/askpass", "ssh/command"),
      ...under("connections/tls", "boringssl", "secure-context", "system-authorities", "tls-client"),
      "src/systems/cassandra/search/column-orders.ts", // isIPv4 and isIPv6
      "src/systems/hdfs/spark/channel.ts", // HTTP/2 over a socket of the dialer
      "src/systems/kit/http/socket-pool.ts",
      "src/systems/kit/own-networks.ts", // isIP and BlockList
      "src/vscode/access/editor-proxy.ts", // a request that is never sent
    ]);
    assert.deepEqual(importing("dns"), [
      "src/connections/connection-test/server-steps.ts",
      "src/systems/mongodb/client/srv.ts",
    ]);
  });

  it("is in one file for each kind of server, and the connection test sends nothing", () => {
    assert.deepEqual(
      users(/\bdial\)?\(/).filter((file) => file.startsWith("src/systems/")),
      under(
        "systems",
        "cassandra/client/client",
        "hdfs/spark/session",
        "kafka/client/transport/kafkajs",
        "kafka/login/client-credentials",
        "kit/announced-nodes",
        "kit/http/socket-pool",
        "kit/http/transport",
        "memcached/client/client",
        "mongodb/client/driver",
        "rabbitmq/client/amqp",
        "redis/client/dial",
        "zookeeper/client/connection",
      ),
    );
    assert.deepEqual(
      users(/\.(?:write|end|send|pipe)\(/).filter((file) =>
        /connections\/(connection-test\/|dialer\/socket)/.test(file),
      ),
      [],
    );
  });

  it("has no other: processes only for ssh and the user's commands, threads only for certificates, JSON Schema and sorting, no fetch", () => {
    assert.deepEqual(
      importing("child_process|cluster|inspector"),
      under("connections", "dialer/ssh/command", "dialer/ssh/supervisor", "spawn-program"),
    );
    assert.deepEqual(importing("worker_threads"), [
      ...under("connections/tls", "store-thread", "store-worker", "system-authorities"),
      ...under("decoders/encode", "json-schema-worker", "json-schema"),
      ...under("systems/kit/names", "sort-thread", "sort-worker"),
    ]);
    assert.deepEqual(users(/\b(?:globalThis\.)?fetch\(["'`]|\bnew (?:WebSocket|EventSource|XMLHttpRequest)\b/), []);
  });

  it("is known to one file where it goes through a library", () => {
    assert.deepEqual(importing("ioredis"), ["src/systems/redis/client/guarded.ts"]);
    assert.deepEqual(importing("kafkajs"), ["src/systems/kafka/client/transport/kafkajs.ts"]);
    assert.deepEqual(importing("webhdfs"), ["src/systems/hdfs/client/client.ts"]);
    assert.deepEqual(importing("mongodb"), MONGODB_DRIVER);
    assert.deepEqual(users(/new MongoClient\(/), ["src/systems/mongodb/client/driver.ts"]);
    assert.deepEqual(users(/new GuardedRedis\(/), ["src/systems/redis/client/client.ts"]);
    assert.deepEqual(users(/\.sendTogether\(|\.callBuffer\(|\.sendCommand\(/), [
      "src/systems/redis/client/client.ts",
      "src/systems/redis/client/guarded.ts",
    ]);
    assert.deepEqual(users(/\bopenTransport\(/), [
      "src/systems/kafka/client/transport/kafkajs.ts",
      "src/systems/kafka/client/transport/link.ts",
    ]);
    assert.deepEqual(users(/new ClientRequest\(/), [
      "src/connections/containers/engine-client.ts",
      "src/connections/dialer/proxy/handshakes.ts",
      "src/systems/kit/http/socket-pool.ts",
    ]);
  });
});

describe("what is not allowed", () => {
  it("to Redis never reaches the socket: neither asked of the client, nor sent by its library", async () => {
    let arrived = "";
    await met(
      (socket) =>
        socket.on("data", (chunk) => {
          arrived += chunk.toString("latin1");
          socket.write("+OK\r\n".repeat(chunk.toString("latin1").match(/\*\d+\r\n/g)?.length ?? 0));
        }),
      async (url) => {
        const port = Number(new URL(url).port);
        const redis = { host: "127.0.0.1", port };
        const openSocket = () => sessionContext().dial(redis, NEVER);
        const options = {
          server: verbatim("R"),
          hostPort: "r:1",
          openSocket,
          db: 0,
          timeout: () => 60_000,
          noTouch: false,
        };
        const client = await Client.open({ ...options, server: { message: "R", args: [] }, onLost: () => {} }, NEVER);
        const word = fc.stringMatching(/^[A-Za-z]{1,12}$/);
        await fc.assert(
          fc.property(word, fc.array(fc.string(), { maxLength: 3 }), async (name, args) => {
            const command: Command = [name, ...args];
            fc.pre(!ALLOWED.has(fullName(command)));
            await assert.rejects(client.batch([command], NEVER), { code: "forbidden" });
            await assert.rejects(client.batch([["TYPE", "k"], command], NEVER), { code: "forbidden" });
          }),
          { numRuns: 50 },
        );
        client.close();

        const library = new GuardedRedis(
          { ...redis, lazyConnect: true, protocol: 2, enableReadyCheck: false },
          "r:1",
          undefined,
        );
        library.on("error", () => {});
        await library.connect();
        for (const attempt of [
          () => library.set("a", "b"),
          () => library.call("FLUSHALL"),
          () => library.info(),
          () =>
            library
              .pipeline()
              .del("a")
              .exec()
              .then((all) => Promise.reject(all?.[0]?.[0])),
          () => library.multi().set("a", "b").exec(),
          () => library.eval("return 1", 0),
          () => library.subscribe("c"),
          () => library.quit(),
        ])
          await assert.rejects(attempt(), `${attempt}`);
        library.disconnect();
      },
    );
    const names = [...arrived.matchAll(/\*\d+\r\n\$\d+\r\n([^\r]*)/g)].map(([, name = ""]) => name.toUpperCase());
    assert.deepEqual([...new Set(names)], ["CLIENT"]);
  });

  it("to Kafka never reaches the socket, whatever the library is made to send", async () => {
    const broker = await fakeBroker({});
    const allowed = new Set<number>([...[...KAFKA].map((name) => api(name).key), ...Object.values(LOGIN)]);
    for (const key of Array.from({ length: 100 }, (_, index) => index - 1).filter((key) => !allowed.has(key))) {
      const reasons: unknown[] = [];
      const wire = openTransport({
        destination: { host: "127.0.0.1", port: broker.port },
        dial: sessionContext().dial,
        largest: 1_000_000,
        timeout: 60_000,
        onSecured() {},
        onHeard() {},
        onClosed: (reason) => reasons.push(reason),
      });
      await wire.connect();
      const message = {
        name: `${key}`,
        key,
        version: 0,
        body: Buffer.alloc(4),
        throttle: () => 0,
        channel: 0,
      } as const;
      await assert.rejects(wire.send({ ...message, decode: (answer) => answer }, new AbortController().signal));
      assert.match(String(reasons[0]), /only read-only requests are allowed/, `${key}`);
    }
    assert.deepEqual([...new Set(broker.requests)], ["ApiVersions"]);
    await broker.close();
  });
});
