// The fake server shows only what a real Spark cannot be made to do. test/spark/ has the tests with a real one.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Http2Server, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { secretKeys } from "../../../../src/connections/secret-keys";
import type { Connection, SessionContext } from "../../../../src/core/contract/system";
import { splitSparkToken } from "../../../../src/core/frameworks/spark-names";
import { english, render } from "../../../../src/core/text";
import { hdfsSpark } from "../../../../src/systems/hdfs/spark/source";
import { hdfs } from "../../../../src/systems/hdfs/system";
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

  const frame = (content: Buffer, length = content.length) =>
    Buffer.concat([Buffer.from([0, 0, 0, length >> 8, length & 255]), content]);
  function respond(stream: ServerHttp2Stream, body: Buffer): void {
    stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end(body);
  }

  beforeEach(async () => {
    [seen, dials] = [[], 0];
    server = createServer().on("stream", (stream, headers) => {
      seen.push(headers);
      stream.on("error", () => {}).resume();
      if (headers[":path"]?.endsWith("ExecutePlan")) execute(stream);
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
    const context = { dial, secret: async () => token, timeout: () => 120_000 } as unknown as SessionContext;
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
