// The fake server shows only what a real Spark cannot be made to do. test/spark/ has the tests with a real one.

import assert from "node:assert/strict";
import { once } from "node:events";
import {
  constants,
  createServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { mock } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import {
  batchType,
  Column,
  columnFromArray,
  list,
  nullType,
  type Table,
  tableFromColumns,
  tableToIPC,
} from "@uwdata/flechette";
import { secretKeys } from "../../../../src/connections/secret-keys";
import type { Connection, SessionContext } from "../../../../src/core/contract/system";
import { splitSparkToken } from "../../../../src/core/frameworks/spark-names";
import { english, render } from "../../../../src/core/text";
import { message } from "../../../../src/systems/hdfs/spark/protobuf";
import { hdfsSpark } from "../../../../src/systems/hdfs/spark/source";
import { hdfs } from "../../../../src/systems/hdfs/system";
import { eventually } from "../../../support/eventually";
import { Random } from "../../../support/random";
import { NEVER } from "../../../support/session";

const URL = "http://namenode:9870";
const PLAN = { kind: "read", format: "parquet", paths: ["/t"], options: {} } as const;

describe("the field spark", () => {
  const check = (spark: string) => {
    const problem = hdfs.check?.({ url: URL, spark });
    return problem && `${problem.field} ${render(problem.why, english())}`;
  };

  it("takes the URLs of Spark's own clients", () => {
    for (const url of ["sc://spark", "sc://[::1]:15002", "sc://spark:443/;use_ssl=true;user_id=anna;x-cluster-id=7"])
      assert.equal(check(url), undefined);
  });

  it("rejects a master's URL, a path and a header of the protocol", () => {
    for (const url of ["spark://master:7077", "local[*]", "sc://spark/path", "sc://spark/;te=x", "sc://spark/;x=a%0Ab"])
      assert.match(`${check(url)}`, /^spark /);
  });

  it("rejects a token without repeating it", () => {
    assert.match(`${check("sc://spark/;token=hunter2")}`, /^spark must not contain a token(?!.*hunter2).*sparkToken/);
  });

  it("gets TLS with a token from PySpark's URL, except at localhost", () => {
    assert.deepEqual(splitSparkToken("sc://spark:443/;token=a%3Db;user_id=u"), {
      url: "sc://spark:443/;user_id=u;use_ssl=true",
      token: "a=b",
    });
    assert.deepEqual(splitSparkToken("sc://localhost/;token=a"), { url: "sc://localhost", token: "a" });
  });

  it("decides where the token is stored, and leaves the other secrets where they were", () => {
    const keyOf = (field: string, spark?: string) =>
      secretKeys(hdfs, { values: { url: URL, ...(spark && { spark }) } } as unknown as Connection, field, {
        id: "m",
        isRemote: false,
      })[0];
    assert.equal(
      new Set(["sc://a/;use_ssl=true", "sc://b/;use_ssl=true", "sc://a"].map((url) => keyOf("sparkToken", url))).size,
      3,
    );
    assert.equal(keyOf("password", "sc://a"), keyOf("password"));
  });
});

describe("the client of Spark Connect", () => {
  let server: Http2Server;
  let execute: (stream: ServerHttp2Stream) => void;
  let seen: IncomingHttpHeaders[];
  let dials: number;
  /** Takes the place of the usual response to all other calls. */
  let answer: ((stream: ServerHttp2Stream) => void) | undefined;
  let timeoutMs: number;

  const frame = (content: Buffer, length = content.length) =>
    Buffer.concat([Buffer.from([0, 0, 0, length >> 8, length & 255]), content]);
  function respond(stream: ServerHttp2Stream, body: Buffer): void {
    stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end(body);
  }

  beforeEach(async () => {
    [seen, dials, answer, timeoutMs] = [[], 0, undefined, 120_000];
    server = createServer().on("stream", (stream, headers) => {
      seen.push(headers);
      stream.on("error", () => {}).resume();
      if (headers[":path"]?.endsWith("ExecutePlan")) execute(stream);
      else if (answer) answer(stream);
      else respond(stream, frame(Buffer.alloc(0)));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
  });

  afterEach(() => void server.close());

  function open(spark: string, token?: string) {
    const dial = async () => {
      dials++;
      const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
      return once(socket, "connect").then(() => socket);
    };
    const context = { dial, secret: async () => token, timeout: () => timeoutMs } as unknown as SessionContext;
    return hdfsSpark({ url: URL, spark }, context, async () => undefined).open({}, NEVER);
  }

  async function run() {
    const session = await open("sc://localhost");
    return session.run(PLAN, NEVER).finally(() => session.close());
  }

  it("sends no token to another machine without TLS", async () => {
    await assert.rejects(
      open("sc://spark.example.com", "secret-7"),
      /not sent to Spark at spark.example.com:15002 without TLS/,
    );
    assert.equal(dials, 0);
  });

  it("sends the token and a gateway's parameters as headers", async () => {
    await (await open("sc://localhost/;x-cluster-id=7;session_id=theirs", "secret-7")).close();
    assert.deepEqual(
      [seen[0]?.authorization, seen[0]?.["x-cluster-id"], seen[0]?.session_id],
      ["Bearer secret-7", "7", undefined],
    );
  });

  it("takes no result that ends without a status, and interrupts its job", async () => {
    execute = (stream) => {
      stream.respond({ ":status": 200, "content-type": "application/grpc" });
      stream.end(frame(Buffer.alloc(0)));
    };
    await assert.rejects(run(), { code: "closed" });
    assert.match(`${seen.at(-1)?.[":path"]}`, /Interrupt$/);
  });

  it("takes no result whose last message is cut", async () => {
    execute = (stream) => respond(stream, frame(Buffer.alloc(3), 10));
    await assert.rejects(run(), { code: "protocol" });
  });

  it("explains a gateway's own page", async () => {
    execute = (stream) => {
      stream.respond({ ":status": 401, "content-type": "text/html" });
      stream.end("<html>");
    };
    await assert.rejects(run(), { code: "authentication" });
  });

  describe("during a job", () => {
    const CHECK_INTERVAL_MS = 5_000;
    /** An `ExecutePlanResponse` with the progress of one stage of one task. */
    const PROGRESS = frame(Buffer.from([146, 1, 4, 10, 2, 16, 1]));
    const refuse = (stream: ServerHttp2Stream) => stream.respond({ ":status": 503 }, { endStream: true });
    const listMethods = () => seen.map((headers) => headers[":path"]?.split("/").at(-1));

    beforeEach(() => mock.timers.enable({ apis: ["setInterval"] }));
    afterEach(() => mock.timers.reset());

    async function startJob() {
      const session = await open("sc://localhost");
      const started = new Promise<ServerHttp2Stream>((resolve) => {
        execute = resolve;
      });
      let reports = 0;
      const outcome = session
        .run(PLAN, NEVER, () => reports++)
        .catch(({ code }) => code)
        .finally(() => session.close());
      const job = await started;
      job.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
      job.on("wantTrailers", () => job.sendTrailers({ "grpc-status": "0" }));
      const report = async () => {
        const before = reports;
        job.write(PROGRESS);
        await eventually("the progress", () => reports > before || job.closed);
      };
      return { job, outcome, report };
    }

    /** Resolves when the client has dealt with the response to a check. */
    async function check(respondToIt: (stream: ServerHttp2Stream) => void): Promise<void> {
      await new Promise((resolve) => {
        answer = (stream) => respondToIt(stream.once("close", resolve));
        mock.timers.tick(CHECK_INTERVAL_MS);
      });
      answer = undefined;
      await sleep(50);
    }

    it("lets the job finish after a gateway's GOAWAY, and dials again for further calls", async () => {
      const { job, outcome, report } = await startJob();
      job.session?.goaway();
      await report();
      await check((stream) => respond(stream, frame(Buffer.alloc(0))));
      job.end();
      assert.deepEqual([await outcome, dials], [[], 2]);
    });

    it("interrupts a job that fails after a GOAWAY", async () => {
      const { job, outcome, report } = await startJob();
      job.session?.goaway();
      await report();
      job.close(constants.NGHTTP2_INTERNAL_ERROR);
      assert.deepEqual([await outcome, listMethods().at(-1)], ["closed", "Interrupt"]);
    });

    it("repeats a call that has crossed a GOAWAY", async () => {
      execute = (first) => {
        execute = (second) => respond(second, frame(Buffer.alloc(0)));
        first.session?.goaway(constants.NGHTTP2_NO_ERROR, (first.id ?? 0) - 2);
      };
      assert.deepEqual([await run(), dials], [[], 2]);
    });

    for (const [title, respondToIt] of [
      ["with 503", refuse],
      ["not at all", () => {}],
    ] as const)
      it(`keeps a job that sends progress, although the checks are answered ${title}`, async () => {
        const { job, outcome, report } = await startJob();
        timeoutMs = 20;
        for (let round = 0; round < 3; round++) {
          await check(respondToIt);
          await report();
        }
        job.end();
        assert.deepEqual(await outcome, []);
      });

    it("gives up a silent job when its checks keep failing", async () => {
      const { outcome } = await startJob();
      await check(refuse);
      timeoutMs = 20;
      await check(refuse);
      assert.match(await outcome, /^(unavailable|timeout)$/);
    });

    it("takes no result from another session of the server", async () => {
      const inSession = (id: string) => frame(Buffer.from([122, 1, id.charCodeAt(0)]));
      answer = (stream) => respond(stream, inSession("a"));
      execute = (stream) => respond(stream, inSession("b"));
      await assert.rejects(run(), /has lost the session/);
    });
  });

  it("refuses more rows or items than memory holds, although nulls take no space in the response", async () => {
    const LENGTH = 12_345;
    const nulls = new Array<null>(LENGTH).fill(null);
    const toBytes = (length: number) => Buffer.from(Int32Array.of(length).buffer).toString("latin1");
    function answerWith(table: Table, length: number): void {
      const arrow = Buffer.from(tableToIPC(table, {}) ?? []).toString("latin1");
      const changed = Buffer.from(arrow.replaceAll(toBytes(LENGTH), toBytes(length)), "latin1");
      execute = (stream) => respond(stream, frame(Buffer.from(message(2, message(2, changed)))));
    }
    const flat = columnFromArray(nulls, nullType());
    const type = list(nullType());
    const ListBatch = batchType(type);
    const offsets = Int32Array.of(0, LENGTH);
    const nested = new Column([
      new ListBatch({ length: 1, nullCount: 0, type, validity: new Uint8Array(), offsets, children: [...flat.data] }),
    ]);
    for (const [column, rows] of [
      [flat, LENGTH],
      [nested, 1],
    ] as const) {
      answerWith(tableFromColumns({ column }), LENGTH);
      assert.equal((await run()).length, rows);
      answerWith(tableFromColumns({ column }), 200_000_000);
      await assert.rejects(run(), { code: "tooLarge" });
    }
  });

  it("fails cleanly on damaged messages and Arrow batches", async () => {
    const random = new Random(1);
    for (let round = 0; round < 40; round++) {
      const bytes = Buffer.concat([Buffer.from([255, 255, 255, 255, 40, 0, 0, 0]), random.bytes(52)]);
      execute = (stream) =>
        respond(stream, frame(Buffer.concat([Buffer.from(round % 2 ? [18, 62, 18, 60] : []), bytes])));
      assert.deepEqual(await run().catch(({ code }) => (code === "protocol" ? [] : code)), []);
    }
  });
});
