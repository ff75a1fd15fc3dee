// @needs nothing @gate

import assert from "node:assert/strict";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTcp, type Socket } from "node:net";
import * as fc from "fast-check";
import { child, formatAddress } from "../../../src/core/address";
import { LIST_TAB } from "../../../src/core/contract/place-page";
import { isFailure } from "../../../src/core/failure";
import { Amqp } from "../../../src/systems/rabbitmq/client/amqp";
import { nameIfUncounted } from "../../../src/systems/rabbitmq/client/protocols";
import { rabbitmq } from "../../../src/systems/rabbitmq/system";
import { nameIn, readName } from "../../../src/systems/rabbitmq/tree/target";
import { askEverything } from "../../support/contract";
import { planned, SessionEditor, told } from "../../support/editor";
import { eventually } from "../../support/eventually";
import { facts, NEVER, openSystem, say, sessionContext, using } from "../../support/session";
import { opened, queueAt, TOP } from "./opened";

const OVERVIEW = JSON.stringify({ rabbitmq_version: "3.10.8", object_totals: { queues: 1 } });

/** A management API that answers as no real one can be made to. */
async function answering<T>(answer: RequestListener, use: (port: number) => Promise<T>): Promise<T> {
  const server = createServer(answer);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  try {
    return await use(typeof address === "object" ? (address?.port ?? 0) : 0);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

/** Without `amqp`, a live count would try the default port of this machine. */
const openToEdit = (port: number) =>
  openSystem(rabbitmq, "rabbitmq", { url: `http://127.0.0.1:${port}`, amqp: `127.0.0.1:${port}` }, { access: "edit" });

describe("a connection to RabbitMQ", () => {
  it("takes a host, a URL below a path, and an AMQP port where it differs", () => {
    const [url] = rabbitmq.fields;
    assert.equal(url?.complete?.("mq-1"), "http://mq-1:15672");
    assert.equal(rabbitmq.check?.({ url: "https://example.com/mq/" }), undefined);
    assert.equal(rabbitmq.check?.({ url: "amqp://localhost" })?.field, "url");
    assert.equal(rabbitmq.check?.({ url: "http://a", amqp: "a b" })?.field, "amqp");
    assert.equal(rabbitmq.check?.({ url: "http://a", ca: "/ca.pem" })?.field, "ca");
    // The AMQP port gets the password, too, so it has to be one of those that the password belongs to.
    const servers = rabbitmq.servers?.({ url: "https://a:1", amqp: "b:2" }) ?? [];
    assert.deepEqual(
      servers.map(({ host, port, tls }) => [host, port, tls !== undefined]),
      [
        ["a", 1, true],
        ["b", 2, true],
      ],
    );
  });

  it("loses no queue silently if thousands are created or deleted between two pages", async () => {
    const numbered = (prefix: string, length: number) =>
      Array.from({ length }, (_, index) => `${prefix}${10_000 + index}`);
    const original = numbered("q", 20_000);
    let names = original;
    const answer: RequestListener = ({ url = "" }, response) => {
      const { searchParams } = new URL(url, "http://localhost");
      const [page, size] = [Number(searchParams.get("page")), Number(searchParams.get("page_size"))];
      const items = names.slice((page - 1) * size, page * size).map((name) => ({ name }));
      response.setHeader("content-type", "application/json");
      response.end(page ? JSON.stringify({ items, filtered_count: names.length }) : OVERVIEW);
    };
    await answering(answer, (port) =>
      using(openSystem(rabbitmq, "rabbitmq", { url: `http://127.0.0.1:${port}` }, {}), async (session) => {
        const list = (cursor?: string) => session.children(child(TOP, "/", "queues"), { limit: 1, cursor }, NEVER);
        const first = await list();
        names = [...numbered("a", 7_000), ...original];
        const second = await list((await list(first.next)).next);
        assert.equal(second.nodes[0]?.label, "q10001");
        names = original;
        assert.match(say((await list(second.next)).coverage.gaps[0]?.why), /others may be missing/);
      }),
    );
  });

  it("has one name for each queue, whatever the names are", async () => {
    assert.equal(nameIn("/", "mail"), "mail");
    assert.equal(nameIn("shop", "mail"), "mail (shop)");
    const name = fc.oneof(fc.string(), fc.constantFrom("a (b)", "a ((b) c)", " (", ")", "~28", "a (/)", "\n (\n)"));
    await fc.assert(
      fc.property(name, name, (vhost, queue) => {
        assert.deepEqual(readName(nameIn(vhost, queue)), { vhost, name: queue });
      }),
    );
    const [goToQueue] = rabbitmq.goTo;
    const typed = (text: string) => {
      const address = goToQueue?.parse(text, TOP);
      return address && "path" in address ? formatAddress(address) : undefined;
    };
    assert.deepEqual(["a/b (shop)", "mail", " "].map(typed), [
      "cluster://p/rabbitmq/shop/queues/a~2Fb",
      "cluster://p/rabbitmq/~2F/queues/mail",
      undefined,
    ]);
  });
});

describe("a management API that", () => {
  it("refuses is explained, also where the login is right", async () => {
    const cases = [
      [401, '{"error":"not_authorised","reason":"Login failed"}', "authentication"],
      [401, '{"error":"not_authorised","reason":"User not authorised to access virtual host"}', "denied"],
      [404, "<html>", "notFound"],
      [200, "<html>", "protocol"],
      [200, "[1]", "protocol"],
      [200, "x".repeat(33 * 1024 * 1024), "tooLarge"],
    ] as const;
    for (const [status, body, code] of cases)
      await answering(
        (_, response) => response.writeHead(status).end(body),
        (port) => assert.rejects(opened({ port }), { name: "Failure", code }, `${status} ${body.slice(0, 60)}`),
      );
  });

  it("cannot give its overview is opened, unless it fails altogether", async () => {
    await answering(
      ({ url = "" }, response) => response.writeHead(url.includes("overview") ? 500 : 200).end("{}"),
      (port) => using(opened({ port }), (session) => assert.rejects(session.check(NEVER), { code: "unavailable" })),
    );
    await answering(
      (_, response) => response.writeHead(500).end("{}"),
      (port) => assert.rejects(opened({ port }), { code: "unavailable" }),
    );
  });

  it("answers with something else does no harm", async () => {
    const addresses = [
      TOP,
      child(TOP, "/"),
      child(TOP, "/", "queues"),
      queueAt("a"),
      child(TOP, "/", "exchanges", ""),
      child(TOP, "/", "exchanges", "a", "b"),
      child(TOP, "/", "connections", "a", "1"),
      child(TOP, "..", "queues", ".."),
      child(TOP, "x", "y", "z"),
    ];
    const answers = [
      "",
      "null",
      "[]",
      "{}",
      "[null, 1, [], {}]",
      '{"items": 5, "filtered_count": 1e300}',
      '{"items": [null, {}], "filtered_count": 1000000}',
      '[{"name": 1, "client_properties": 7, "arguments": [1], "messages_ready": "x", "queue": null}]',
      `[${'{"name":"a","number":1},'.repeat(9)}{}]`,
      '[{"name": "a\\ud800", "vhost": "/", "messages_ready": 0.5, "consumers": -1, "head_message_timestamp": 1e300}]',
      "[".repeat(100_000),
    ];
    for (const answer of answers) {
      let asked = 0;
      await answering(
        (_, response) => response.end(asked++ ? answer : OVERVIEW),
        (port) =>
          using(opened({ port }), async (session) => {
            const asks = async (call: Promise<unknown> | undefined) => {
              await call?.catch((error: unknown) => assert.ok(isFailure(error), `${answer.slice(0, 60)}: ${error}`));
            };
            await askEverything(session, addresses, asks);
            await asks(session.lag?.sample({ describe: "all" }, NEVER));
            for (const address of addresses) await asks(session.readQueue?.(address, NEVER));
            for (const address of addresses) await asks(session.pages?.readTab(address, LIST_TAB, NEVER));
            await asks(session.health?.sample(NEVER));
            await asks(session.suggest?.("goToQueue", "a\ud800", NEVER));
          }),
      );
    }
  });

  it("tells no figures has unknown ones, not 0", async () => {
    const queue = { name: "mail", vhost: "/", type: "classic", state: "running" };
    const answer: RequestListener = ({ url = "" }, response) => {
      const page = { items: [queue], filtered_count: 1 };
      const statistics = { rabbitmq_version: "4.2.5", disable_stats: true };
      const refusal = { error: "bad_request", reason: "Stats in management UI are disabled on this node" };
      if (url === "/api/whoami") return void response.end(JSON.stringify({ tags: ["administrator"] }));
      if (url.startsWith("/api/consumers")) return void response.writeHead(400).end(JSON.stringify(refusal));
      response.end(JSON.stringify(url.includes("overview") ? statistics : url.includes("page=") ? page : [queue]));
    };
    await answering(answer, (port) =>
      using(opened({ port }), async (session) => {
        const { nodes } = await session.children(child(TOP, "/", "queues"), { limit: 5 }, NEVER);
        assert.deepEqual(nodes[0]?.detail, [{ message: "messages unknown", args: [] }]);
        const sample = await session.lag?.sample({ describe: "all" }, NEVER);
        assert.match(say(sample?.missing[0]?.why), /statistics are turned off/);
        assert.equal(sample?.groups[0]?.partitions[0]?.lag, undefined);
        assert.equal(sample?.groups[0]?.phase, "unknown");
        assert.match(facts(await session.check(NEVER)).Statistics ?? "", /turned off/);
      }),
    );
    await answering(
      ({ url = "" }, response) => response.end(url.includes("overview") ? OVERVIEW : JSON.stringify(queue)),
      async (port) => {
        const editor = new SessionEditor(await openToEdit(port));
        for (const id of ["purge", "deleteQueue"])
          assert.match(
            planned(await editor.plan(id, queueAt("a"), { to: "b" })),
            /(data lost|ready messages) is unknown/,
            id,
          );
        await editor.close();
      },
    );
  });

  it("fails behind a gateway leaves a change unconfirmed", () =>
    answering(
      ({ url = "", method }, response) =>
        response.writeHead(method === "GET" ? 200 : 504).end(url.includes("overview") ? OVERVIEW : "{}"),
      (port) =>
        using(openToEdit(port), async (session) => {
          const { done, failed } = await new SessionEditor(session).do("purge", queueAt("a"));
          assert.deepEqual([done, failed[0]?.unconfirmed], [[], true]);
        }),
    ));

  it("never answers is left when the caller gives up", async () => {
    let asked = 0;
    let timeout = 60_000;
    await answering(
      (_, response) => void (asked++ || response.end(OVERVIEW)),
      (port) =>
        using(opened({ port }, { timeout: () => timeout }), (session) => {
          timeout = 300;
          return assert.rejects(session.children(TOP, { limit: 5 }, NEVER), { name: "Failure", code: "timeout" });
        }),
    );
  });

  for (const [title, samples] of Object.entries({
    "reports counts from before the end of an edit is asked until they are current": [
      { messages_ready: 150, messages_unacknowledged: 100, consumers: 0 },
      { messages_ready: 0, messages_unacknowledged: 50, consumers: 0 },
      { messages_ready: 0, messages_unacknowledged: 0, consumers: 0 },
    ],
    "reports messages that consumers still hold after an edit is asked once": [
      { messages_ready: 0, messages_unacknowledged: 50, consumers: 1 },
    ],
    "has no statistics to wait for after an edit is asked once": [{ messages_ready: 3, messages_unacknowledged: 0 }],
  }))
    it(title, async () => {
      let isPurged = false;
      let polls = 0;
      const answer: RequestListener = ({ method, url }, response) => {
        const queue = isPurged ? (samples[polls++] ?? samples.at(-1)) : { ...samples[0], messages_ready: 251 };
        isPurged ||= method === "DELETE";
        response.end(url?.endsWith("overview") ? OVERVIEW : JSON.stringify(queue));
      };
      await answering(answer, (port) =>
        using(openToEdit(port), (session) => new SessionEditor(session).do("purge", queueAt("a"))),
      );
      assert.equal(polls, samples.length);
    });

  it("is asked to change something only by an edit that is applied", async () => {
    const asked: string[] = [];
    const queue = { name: "a", vhost: "/", messages_ready: 0 };
    const answer: RequestListener = ({ method, url }, response) => {
      asked.push(`${method} ${url}`);
      response.end(url?.endsWith("overview") ? OVERVIEW : JSON.stringify(queue));
    };
    await answering(answer, async (port) => {
      const editor = new SessionEditor(await openToEdit(port));
      const plans = await Promise.all(["purge", "deleteQueue"].map((id) => editor.plan(id, queueAt("a"))));
      assert.deepEqual(
        asked.filter((request) => !request.startsWith("GET ")),
        [],
      );
      for (const plan of plans) await plan.apply(() => {}, NEVER);
      const changes = ["DELETE /api/queues/%2F/a/contents", "DELETE /api/queues/%2F/a"];
      assert.deepEqual(
        asked.filter((request) => !request.startsWith("GET ")),
        changes,
      );
      await editor.close();
    });
  });
});

describe("an AMQP port that", () => {
  const frame = (type: number, payload: Buffer, end = 0xce) => {
    const head = Buffer.from([type, 0, 0, 0, 0, 0, 0]);
    head.writeUInt32BE(payload.length, 3);
    return Buffer.concat([head, payload, Buffer.from([end])]);
  };
  const start = frame(1, Buffer.from([0, 10, 0, 10, 0, 9, 0, 0, 0, 0]));
  const options = {
    dial: sessionContext().dial,
    user: "u",
    password: "p",
    vhost: "/",
    clusterName: "",
    log: undefined,
  };

  async function listening(talk: (socket: Socket) => void, use: (port: number) => Promise<void>): Promise<void> {
    const server = createTcp((socket) => {
      socket.on("error", () => {});
      talk(socket);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = server.address();
    await use(typeof address === "object" ? (address?.port ?? 0) : 0).finally(() => server.close());
  }

  it("answers with something else, breaks off or stays silent gives a failure", async () => {
    const answers = [
      Buffer.from("AMQP\0\0\x09\x01"),
      Buffer.from("HTTP/1.1 400 Bad Request\r\n\r\n"),
      Buffer.from([1, 0, 0, 0xff, 0xff, 0xff, 0xff]),
      frame(1, Buffer.alloc(0)),
      frame(1, Buffer.from([0, 10, 0, 10]), 0),
      Buffer.concat([start, start]),
      Buffer.concat([start, frame(1, Buffer.from([0, 10, 0, 50, 1]))]),
      Buffer.concat([start, frame(8, Buffer.alloc(0)), frame(1, Buffer.from([0, 10, 0, 30]))]),
      Buffer.alloc(0),
    ];
    for (const [index, answer] of answers.entries())
      await listening(
        (socket) => {
          socket.write(answer);
          if (index % 2) socket.end();
        },
        (port) => {
          const opening = Amqp.open({ ...options, timeout: 200, server: { host: "127.0.0.1", port } }, NEVER);
          return assert.rejects(opening, { name: "Failure" }, `${index}`);
        },
      );
  });

  it("only keeps the line busy is left when the caller gives up, or after the timeout", async () => {
    const busy = (socket: Socket) => {
      const beats = setInterval(() => socket.write(frame(8, Buffer.alloc(0))), 20);
      socket.on("close", () => clearInterval(beats));
    };
    await listening(busy, async (port) => {
      const server = { host: "127.0.0.1", port };
      await assert.rejects(Amqp.open({ ...options, timeout: 200, server }, NEVER), { code: "timeout" });
      const opening = Amqp.open({ ...options, timeout: 60_000, server }, AbortSignal.timeout(100));
      await assert.rejects(opening, { code: "cancelled" });
    });
  });

  it("has no limit for its frames is given one", async () => {
    const tune = frame(1, Buffer.from([0, 10, 0, 30, 0, 0, 0, 0, 0, 0, 0, 60]));
    const heard: Buffer[] = [];
    await listening(
      (socket) => {
        socket.write(Buffer.concat([start, tune]));
        socket.on("data", (chunk) => heard.push(chunk));
      },
      async (port) => {
        const done = new AbortController();
        const opening = Amqp.open({ ...options, timeout: 60_000, server: { host: "127.0.0.1", port } }, done.signal);
        const cancelled = assert.rejects(opening, { code: "cancelled" });
        const tuneOk = Buffer.from([0, 10, 0, 31, 0, 0, 0, 0x10, 0, 0, 0, 0]);
        await eventually("a limit for frames", () => Buffer.concat(heard).includes(tuneOk));
        done.abort();
        await cancelled;
      },
    );
  });
});

it("a RabbitMQ that is not there is refused", () =>
  assert.rejects(openSystem(rabbitmq, "rabbitmq", { url: "http://127.0.0.1:1" }, {}), { code: "refused" }));

// The test servers end at 4.2. These responses follow rabbit_fifo.erl and rabbit_quorum_queue.erl of 4.3.
describe("a peek at a quorum queue", () => {
  /** The inputs, the plan and the report, for a message that has reached the delivery limit. */
  function peek(version: string, args: object = {}, policy: object = {}): Promise<string> {
    const queue = {
      type: "quorum",
      consumers: 0,
      delivery_limit: 2,
      arguments: args,
      effective_policy_definition: policy,
    };
    const messages = [{ payload: "1", properties: { headers: { "x-delivery-count": 2 } } }];
    return answering(
      ({ method }, response) =>
        response.end(JSON.stringify(method === "POST" ? messages : { ...queue, rabbitmq_version: version })),
      (port) =>
        using(openToEdit(port), async (session) => {
          const editor = new SessionEditor(session);
          const inputs = (await editor.form("peek", queueAt("q"))).map(({ name }) => name);
          const plan = await editor.plan("peek", queueAt("q"), {
            count: "1",
            ...(inputs.includes("atLimit") && { atLimit: "drop" }),
          });
          return [...inputs, planned(plan), ...told(await plan.apply(() => {}, NEVER))].join(" ");
        }),
    );
  }

  it("counts against the delivery limit only before RabbitMQ 4.3", async () => {
    for (const version of ["3.13.7", "4.2.5", "custom"])
      assert.match(await peek(version), /^atLimit.*1 message was then dropped/);
    for (const version of ["4.3.0-rc.1", "4.10.0", "5.0.0"])
      assert.doesNotMatch(await peek(version, { "x-delivery-limit": 0 }), /limit|dropped/i);
  });

  it("names a delayed retry, whose type is the policy's and whose delay is the lower one", async () => {
    const retry = (type: string) => ({ "x-delayed-retry-type": type, "x-delayed-retry-min": 30_000 });
    for (const type of ["all", "returned"]) assert.match(await peek("4.3.0", retry(type)), /withholds.*at least 30/);
    assert.doesNotMatch(await peek("4.3.0", retry("failed")), /withholds/);
    assert.doesNotMatch(await peek("4.3.0", retry("all"), { "delayed-retry-type": "disabled" }), /withholds/);
    assert.match(await peek("4.3.0", retry("all"), { "delayed-retry-min": 20_000 }), /at least 20/);
  });
});

describe("RabbitMQ's message counters", () => {
  it("lack a protocol from the release in which it became native", () => {
    const protocols = ["AMQP 0-9-1", "Direct 0-9-1", "STOMP 1.2", "AMQP 1-0", "Web MQTT 3-1-1", "stream"];
    const list = (version: string) => protocols.filter((protocol) => nameIfUncounted(protocol, version));
    assert.deepEqual(
      ["3.10.8", "3.12.0", "4.0.1"].map(list),
      [5, 4, 3].map((first) => protocols.slice(first)),
    );
  });
});
