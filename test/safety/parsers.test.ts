// @needs nothing @gate

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { checkProfiles } from "../../src/connections/profile-check";
import { root } from "../../src/core/address";
import { hexdump } from "../../src/core/bytes";
import { isFailure } from "../../src/core/failure";
import { globber, matcher } from "../../src/core/names/matcher";
import { parseEndpoint as parseNameNode } from "../../src/systems/hdfs/client/endpoint";
import { parseJson } from "../../src/systems/hdfs/client/path";
import { readRedirect } from "../../src/systems/hdfs/client/redirect";
import { statusFailure } from "../../src/systems/hdfs/client/remote";
import { parseMode } from "../../src/systems/hdfs/edits/set-permission";
import { parseSum } from "../../src/systems/hdfs/edits/transfer/checksum";
import { localName, localNames } from "../../src/systems/hdfs/edits/transfer/local-files";
import { parseCursor } from "../../src/systems/hdfs/tree/directory";
import { parseTyped as goToPath } from "../../src/systems/hdfs/tree/target";
import { systems } from "../../src/systems/index";
import { readAssignment, readSubscription } from "../../src/systems/kafka/client/group-details";
import { recordDocument } from "../../src/systems/kafka/documents/records";
import { parseTime } from "../../src/systems/kafka/edits/offsets/parse-time";
import { readSchemaId } from "../../src/systems/kafka/edits/produce/registry-format";
import { writeBytes } from "../../src/systems/kafka/records/json";
import { kafka } from "../../src/systems/kafka/system";
import { formatHostPort, parseHostPort } from "../../src/systems/kit/fields";
import { parseTtl } from "../../src/systems/kit/keys/ttl";
import { rowsAbove } from "../../src/systems/kit/names/name-address";
import { arePairs, parsePairs } from "../../src/systems/kit/pairs";
import { isWebAddress } from "../../src/systems/kit/web-address";
import {
  arrayIn,
  bigIn,
  bytesIn,
  infoIn,
  isReply,
  numberIn,
  type Reply,
  scanIn,
} from "../../src/systems/redis/client/replies";
import { isLocation, parseUrl } from "../../src/systems/redis/client/servers";
import { parseTyped as goToKey } from "../../src/systems/redis/keys/target";
import { clientsIn } from "../../src/systems/redis/locks/server-state";
import { Watches } from "../../src/vscode/panels/frame/watches";

const words = fc.string({ unit: "binary", maxLength: 200 });
const bytes = fc.uint8Array({ maxLength: 300 });
/** text that is nearly what the parsers want */
const places = fc.oneof(
  words,
  fc.stringMatching(/^(rediss?|https?|unix|ftp)?:?\/{0,3}[\w.:@%[\]-]{0,30}(:\d{0,7})?(\/.{0,10})?$/),
);

const { reply } = fc.letrec<{ reply: Reply }>((tie) => ({
  reply: fc.oneof(
    { maxDepth: 4 },
    fc.constant(null),
    words,
    bytes.map((some) => Buffer.from(some)),
    fc.array(tie("reply"), { maxLength: 5 }),
  ),
}));

/** Runs a parser on anything: it may say in a failure what is wrong, and throws nothing else. */
async function holds<T>(arbitrary: fc.Arbitrary<T>, parse: (input: T) => void): Promise<void> {
  await fc.assert(
    fc.property(arbitrary, (input) => {
      try {
        parse(input);
      } catch (error) {
        if (!isFailure(error)) throw error;
      }
    }),
    { numRuns: 500 },
  );
}

describe("parsers, given anything", () => {
  it("read addresses of servers, or say what is wrong with them", async () => {
    await holds(places, (typed) => {
      const redis = parseUrl(typed);
      if (isLocation(redis)) assert.ok(redis.socket !== undefined || (redis.port > 0 && redis.port < 65_536), typed);
      const place = parseHostPort(typed);
      if (place) assert.deepEqual(parseHostPort(formatHostPort(place)), place, typed);
      const nameNode = parseNameNode(typed);
      if (isWebAddress(nameNode)) assert.ok(nameNode.port > 0 && nameNode.port < 65_536, typed);
    });
  });

  it("read what is typed into “Go to…”, below the connection only", async () => {
    for (const parse of [goToPath, goToKey, ...kafka.goTo.map((way) => way.parse)])
      await holds(words, (typed) => {
        const address = parse(typed, root("p", "c"));
        if ("path" in address) assert.deepEqual([address.profile, address.connection], ["p", "c"]);
      });
  });

  it("read any settings as profiles and problems", async () => {
    await holds(fc.anything({ withNullPrototype: true, maxDepth: 4 }), (value) => {
      const checked = checkProfiles([{ origin: "user", value }], systems, {});
      for (const { access } of checked.profiles) assert.ok(access === "observe" || access === "edit");
    });
  });

  it("read what members of a consumer group write, or nothing", async () => {
    await holds(bytes, (some) => {
      readSubscription(some);
      readAssignment(some);
    });
  });

  it("read any answer of Redis, or say that it is none", async () => {
    await holds(fc.anything(), (value) => void isReply(value));
    for (const read of [arrayIn, bigIn, bytesIn, infoIn, numberIn, scanIn, clientsIn]) await holds(reply, read);
  });

  it("read what is typed for an edit, or say what is wrong with it", async () => {
    const typed = fc.oneof(words, fc.stringMatching(/^[-+=,:;\\ugoarwxXt0-9a-z. ]{0,40}$/));
    await holds(typed, (said) => {
      const pairs = parsePairs(said, ":");
      if (arePairs(pairs)) assert.ok(pairs.every(({ name }) => name !== ""));
      const change = parseMode(said);
      if (typeof change === "function") assert.ok(change(0o644, false) >= 0 && change(0o755, true) <= 0o1777);
      const ttl = parseTtl(said);
      if (typeof ttl === "number") assert.ok(Number.isSafeInteger(ttl) && ttl > 0);
      const at = parseTime(said);
      assert.ok(typeof at !== "bigint" || at >= 0n);
    });
  });

  it("read where a NameNode sends us to, its checksums and its errors, or nothing", async () => {
    const from = { protocol: "http:", host: "nn", port: 9870, prefix: "" } as const;
    const query = fc.constantFrom("", "/webhdfs/v1/a?op=OPEN", "/gateway/a/webhdfs/data/v1/a?_=b");
    const sentTo = fc.tuple(places, query).map(([place, rest]) => place + rest);
    await holds(fc.tuple(sentTo, fc.array(words, { maxLength: 3 })), ([location, path]) => {
      const redirect = readRedirect(location, { from, operation: "OPEN", path }, new Map());
      assert.ok(
        redirect.origin.port > 0 && redirect.origin.port < 65_536 && /^https?:$/.test(redirect.origin.protocol),
      );
      assert.doesNotMatch(redirect.target, /[\r\n ]/);
    });
    const sums = fc.oneof(words, fc.stringMatching(/^MD5-of-\d{0,14}MD5-of-\d{0,12}CRC32C?$/));
    await holds(fc.tuple(sums, words), ([algorithm, digits]) => {
      const sum = parseSum(algorithm, digits);
      if (sum) assert.ok(Number.isSafeInteger(sum.bytesPerCrc) && /^[0-9a-f]{32}$/.test(sum.md5));
    });
    const json = fc.oneof(
      words,
      fc.json(),
      fc.record({ RemoteException: fc.jsonValue() }).map((said) => JSON.stringify(said)),
    );
    const headers = fc.record({ location: words, "www-authenticate": words }, { requiredKeys: [] });
    await holds(fc.tuple(fc.integer({ min: 100, max: 999 }), headers, json), ([status, said, body]) => {
      assert.ok(isFailure(statusFailure({ status, headers: said, body }, { host: "nn:1", role: "NameNode" }, "/f")));
    });
    await holds(words, (cursor) => void parseCursor(cursor));
  });

  it("read the number of a schema before a value, or none", async () => {
    await holds(bytes, (some) => {
      const schema = readSchemaId(some);
      assert.ok(schema === undefined || (schema > 0 && some[0] === 0));
    });
  });

  it("read whatever a workspace has kept as watches", async () => {
    const entry = fc.record({
      connection: fc.oneof(words, fc.constant("cluster://p/c")),
      id: words,
      told: fc.anything(),
    });
    await holds(fc.oneof(fc.array(fc.oneof(entry, fc.anything())), fc.anything()), (kept) => {
      const memento = { get: () => kept, update: async () => {}, keys: () => [] };
      const [state, ignore] = [{ status: "waiting" } as const, () => {}];
      const idle = { state, set: ignore, setVisibleRows: ignore, read: ignore, refresh: ignore, dispose: ignore };
      const watches = new Watches({
        key: "k",
        kind: { readTold: () => undefined, noticeOf: () => undefined },
        memento: memento as never,
        intervalMs: () => 1_000,
        subscribe: () => idle,
        rowsOf: () => new Map(),
        notify: () => {},
      });
      for (const { connection, id } of watches.all) assert.ok(connection.profile !== "" && typeof id === "string");
      watches.dispose();
    });
  });

  it("match names by any filter and pattern, in time", async () => {
    await holds(fc.tuple(words, words), ([filter, name]) => void matcher(filter)(name));
    await holds(fc.tuple(bytes, bytes), ([pattern, name]) => void globber(pattern)(name));
    // What takes a careless matcher years.
    assert.equal(globber(Buffer.from(`${"a*".repeat(30)}b`))(Buffer.alloc(2_000, "a")), false);
    assert.equal(matcher(`${"a*".repeat(30)}b`)("a".repeat(2_000)), false);
  });

  // Each of these would take minutes to years where the work grows by the square of what a stranger sends.
  it("end soon, whatever is sent by the megabyte", () => {
    const quotes = '\\"'.repeat(1_000_000);
    assert.throws(() => parseJson(`["1234567890123456",${quotes}`), SyntaxError);
    assert.throws(() => parseJson(`"1234567890123456${quotes}`), SyntaxError);
    const text = `x${quotes}`;
    assert.deepEqual(parseJson(`{"n":1234567890123456789,"a":"${text}"}`), {
      n: "1234567890123456789",
      a: text.replaceAll("\\", ""),
    });
    const zeros = "0".repeat(2_000_000);
    assert.equal(writeBytes(Buffer.from(`[0.1${zeros}1]`)).format, "json");
    const header = { key: Buffer.from("k"), value: null };
    const record = { offset: 0n, timestamp: 0n, timestampType: "CreateTime", key: null, value: null } as const;
    const entry = {
      is: "record",
      offset: 0n,
      outcome: "plain",
      codec: "none",
      leaderEpoch: 0,
      producerId: -1n,
    } as const;
    const many = { ...entry, record: { ...record, headers: new Array<typeof header>(500_000).fill(header) } };
    assert.equal(Object.keys(recordDocument({ topic: "t", partition: 0 }, many).headers ?? {}).length, 1);
    assert.equal(rowsAbove(root("p", "c"), Buffer.alloc(1_000_000, ":"), Buffer.from(":")).length, 101);
    assert.ok(isWebAddress(parseNameNode(`http://nn:9870${"/".repeat(1_000_000)}x`)));
    assert.equal(Buffer.byteLength(localName(`${". ".repeat(1_000_000)}x`)), 255);
    const same = Array.from({ length: 50_000 }, (_, n) =>
      `${n}`.replace(/\d/g, (digit) => String.fromCharCode(+digit + 1)),
    );
    assert.equal(new Set(localNames(same)).size, same.length);
  });

  it("show any bytes as a hex dump of whole lines", async () => {
    await holds(bytes, (some) => {
      const lines = hexdump(some).split("\n").filter(Boolean);
      assert.equal(lines.length, Math.ceil(some.length / 16));
    });
  });
});
