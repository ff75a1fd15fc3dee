import assert from "node:assert/strict";
import { formatAddress, root, splitUri } from "../../src/core/address";
import type { Session, SessionContext, System } from "../../src/core/contract/system";
import { text, verbatim } from "../../src/core/text";
import { createApi } from "../../src/observer/create-api";
import type { ConsentHost, ObserverHost } from "../../src/observer/host";
import { createObserver } from "../../src/observer/observer";
import { exactJson } from "../../src/observer/operations/exact-json";
import { redis } from "../../src/systems/redis/system";
import { NEVER } from "../support/session";
import { testHost } from "./test-host";

const ADDRESS = "cluster://shop/redis";
const profile = (fields: object = {}) => ({
  name: "shop",
  connections: [{ system: "redis", url: "redis://localhost:1", ...fields }],
});

/** An observer whose Redis sessions are `session`. `opened` has the context of each. */
function observe(host: Partial<ObserverHost> = {}, session: Partial<Session> = {}) {
  const opened: SessionContext[] = [];
  const system: System = {
    ...redis,
    async open(_, context) {
      opened.push(context);
      return { check: async () => [], close: async () => {}, ...session } as Session;
    },
  };
  const observer = createObserver(testHost({ sources: settings("user", [profile()]), ...host }), [system]);
  const api = createApi<string>(observer, { toLink: formatAddress, toParts: (link) => splitUri(String(link)) });
  return { observer, api, opened, connect: () => observer.check(root("shop", "redis"), NEVER) };
}

const settings =
  (origin: "user" | "workspace", profiles: unknown): ObserverHost["sources"] =>
  (setting) =>
    setting === "profiles" ? [{ origin, value: profiles }] : [];

describe("the observer", () => {
  describe("with a connection from a workspace", () => {
    const sources = settings("workspace", [profile()]);

    function consentHost(answer: boolean): ConsentHost & { questions: number } {
      let stored: unknown;
      return {
        questions: 0,
        load: () => stored,
        store: async (fingerprints) => {
          stored = fingerprints;
        },
        async ask() {
          this.questions++;
          return answer;
        },
      };
    }

    it("never connects if the host cannot ask for consent", async () => {
      const { observer, api, opened } = observe({ sources });
      for (const name of [
        "list",
        "read",
        "decode",
        "describe",
        "health",
        "lag",
        "jobs",
        "locks",
        "search",
        "count",
        "mark",
      ] as const)
        await assert.rejects(api[name](ADDRESS), { code: "forbidden" }, name);
      const [connection = assert.fail()] = observer.connections();
      await assert.rejects(observer.prepareTest(redis, connection), { code: "forbidden" });
      assert.equal(opened.length, 0);
      await observer.dispose();
    });

    it("does not connect after the user has declined", async () => {
      const consent = consentHost(false);
      const { observer, connect, opened } = observe({ sources, consent });
      assert.equal(await observer.consent.request(observer.connections()[0] ?? assert.fail()), false);
      await assert.rejects(connect(), { code: "forbidden" });
      assert.deepEqual([consent.questions, opened.length], [2, 0]);
    });

    it("connects after the user has agreed, and asks again when the connection changes", async () => {
      const consent = consentHost(true);
      const profiles = [profile()];
      const { observer, connect, opened } = observe({ sources: settings("workspace", profiles), consent });
      assert.equal(await observer.consent.request(observer.connections()[0] ?? assert.fail()), true);
      await connect();
      profiles[0] = profile({ url: "redis://localhost:2" });
      observer.profiles.reload();
      await assert.rejects(connect(), { code: "forbidden" });
      assert.deepEqual([consent.questions, opened.length], [2, 1]);
    });
  });

  it("takes a secret from the environment before a stored one, with any host", async () => {
    const password = async (fields: object, host: Partial<ObserverHost>) => {
      const sources = settings("user", [profile(fields)]);
      const { connect, opened } = observe({ sources, environment: { PASSWORD: "from-environment" }, ...host });
      await connect();
      return opened[0]?.secret("password");
    };
    const storing = { storedSecret: async () => "from-storage" };
    assert.equal(await password({ password: "${env:PASSWORD}" }, {}), "from-environment");
    assert.equal(await password({ password: "${env:PASSWORD}" }, storing), "from-environment");
    assert.equal(await password({}, storing), "from-storage");
    assert.equal(await password({}, {}), undefined);
  });

  it("reports a change of the rules only if they differ", () => {
    const profiles: object[] = [profile()];
    const { observer } = observe({ sources: settings("user", profiles) });
    const events: string[] = [];
    observer.profiles.onDidChange(() => events.push("profiles"));
    observer.profiles.onDidChangeRules(() => events.push("rules"));
    observer.profiles.reload();
    profiles[0] = { ...profile(), decode: { "cart:*": "msgpack" } };
    observer.profiles.reload();
    assert.deepEqual(events, ["profiles", "profiles", "rules"]);
    assert.deepEqual(observer.profiles.rulesFor("shop"), { "cart:*": "msgpack" });
  });
});

describe("an operation", () => {
  it("names the invalid option and what it must be, before it connects", async () => {
    const { api, opened } = observe();
    const cases: readonly (readonly [keyof typeof api, unknown, string])[] = [
      ["list", { limit: 0 }, "limit must be a whole number from 1, not 0"],
      ["list", { limit: "5" }, "limit must be a whole number from 1"],
      ["list", { resume: "yes" }, "resume must be true or false"],
      ["list", { signal: {} }, "signal must be an AbortSignal"],
      ["list", 5, "The options must be an object"],
      ["read", { offset: 1.5 }, "offset must be a whole number from 0, not 1.5"],
      ["decode", { cursor: "next" }, "cursor must be the cursor of the previous page"],
      ["decode", { columns: ["id", 2] }, "columns.1 must be a string, not 2"],
      ["lag", { groups: "billing" }, "groups must be a list of strings"],
      ["search", { order: "up" }, 'order must be "newest" or "oldest"'],
      ["search", { where: [{ field: "key" }] }, "where.0 must be { field, equals } or { field, contains }"],
      ["search", { from: 1.5 }, `from must be ${POSITION}, not 1.5`],
      ["search", { to: { offset: "ten" } }, `to must be ${POSITION}`],
    ];
    for (const [name, options, message] of cases) {
      const call = api[name] as (address: string, options: unknown) => Promise<unknown>;
      await assert.rejects(call(ADDRESS, options), { name: "RangeError", code: "invalid", message });
    }
    assert.equal(opened.length, 0);
  });

  it("takes null as absent, and keeps every digit of an offset", async () => {
    const requests: unknown[] = [];
    const search = async (_: unknown, { from, to, limit }: { from?: unknown; to?: unknown; limit: number }) => {
      requests.push({ from, to, limit });
      return { hits: [], searched: [], coverage: { read: 0, gaps: [] }, state: "complete" };
    };
    const { api } = observe({}, { search: { search } as never });
    await api.search(ADDRESS, { from: { offset: "9007199254740993" }, to: 5, limit: null } as never);
    assert.deepEqual(requests, [{ from: { offset: 9007199254740993n }, to: { time: 5 }, limit: 100 }]);
  });

  it("rejects with a code, whatever went wrong", async () => {
    const { api } = observe({}, { children: async () => ({}) as never });
    await assert.rejects(api.list(undefined as never), { code: "invalid", message: /is not an address/ });
    await assert.rejects(api.list("cluster://shop"), { code: "invalid", message: /is not an address/ });
    await assert.rejects(api.list("cluster://other/redis"), { code: "notFound" });
    await assert.rejects(api.search("cluster://other"), { code: "notFound" });
    await assert.rejects(api.list(ADDRESS, { signal: AbortSignal.abort("any reason") }), { code: "cancelled" });
    await assert.rejects(api.list(ADDRESS), { code: "unknown" });
  });

  it("says which connection was left out, and stays equal to the released array", () => {
    const broken = { ...profile({ password: "${env:UNSET}" }), name: "broken" };
    const profiles = observe({ sources: settings("user", [profile(), broken]) }).api.profiles();
    assert.deepEqual(profiles, [
      {
        id: "shop",
        name: "shop",
        access: "observe",
        connections: [{ name: "redis", system: "redis", uri: ADDRESS, state: "closed" }],
      },
      { id: "broken", name: "broken", access: "observe", connections: [] },
    ]);
    assert.equal(profiles.complete, false);
    assert.match(profiles.why ?? "", /^broken: connections\[0\]\.password .*UNSET/);
    assert.equal(observe().api.profiles().complete, true);
  });

  it("says which fact could not be read", async () => {
    const facts = [
      { label: text("Type"), value: verbatim("hash") },
      { label: text("Length"), value: verbatim("denied"), isMissing: true },
      { label: text("Version"), value: text("unknown") },
    ];
    const { complete, why } = await observe({}, { describe: async () => facts }).api.describe(ADDRESS);
    assert.deepEqual({ complete, why }, { complete: false, why: "Length: denied\nVersion: unknown" });
  });
});

const POSITION = 'a time such as "10m", a whole number of milliseconds, { offset } with a whole number, or { group }';

describe("the JSON of a result", () => {
  it("keeps what JSON.stringify would reject or change", () => {
    const result = {
      value: { id: 2n ** 63n, bytes: Buffer.from([0, 255]), ratio: Number.NaN, ["__proto__"]: -0 },
      rows: [[undefined, "a"]],
      cursor: undefined,
    };
    assert.equal(
      exactJson(result),
      '{"value":{"id":9223372036854775808,"bytes":{"base64":"AP8="},"ratio":"NaN","__proto__":-0},"rows":[[null,"a"]]}',
    );
  });
});
