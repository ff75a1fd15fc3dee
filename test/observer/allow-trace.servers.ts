// @needs own:redis @core

import assert from "node:assert/strict";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Redis } from "ioredis";
import type { SettingsScope } from "../../src/connections/profile";
import { secretKeys } from "../../src/connections/secret-keys";
import { child, root } from "../../src/core/address";
import { english, render } from "../../src/core/text";
import { compileFilter } from "../../src/features/search/filter";
import { createApi } from "../../src/observer/create-api";
import { createObserver, type Observer } from "../../src/observer/observer";
import { TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { findSystem } from "../../src/systems/index";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { testHost } from "./test-host";

const TOP = root("shop", "redis");
const URI = "cluster://shop/redis/0";
const { signal } = new AbortController();

describe("allowTrace in a connection", () => {
  let server: OwnServer;
  let client: Redis;
  let observer: Observer;

  before(async () => {
    server = await ownServer();
    client = writer(server);
    // Without CLIENT NO-TOUCH, reading leaves a trace in every version.
    await client.acl("SETUSER", "default", "-client");
  });

  beforeEach(async () => {
    await client.set("cart:7", "apple");
    await client.restore("cart:7", 0, await client.dumpBuffer("cart:7"), "REPLACE", "IDLETIME", 900);
  });

  afterEach(() => observer.dispose());

  after(async () => {
    client.disconnect();
    await server.stop();
  });

  const isUntouched = async () => Number(await client.object("IDLETIME", "cart:7")) >= 900;

  /** @param answers of the user, in their order */
  async function open(allowTrace: unknown, origin: SettingsScope = "user", answers: boolean[] = []) {
    const entry = { system: "redis", url: server.url, allowTrace };
    const questions: string[] = [];
    let stored: unknown;
    observer = createObserver(
      testHost({
        sources: (name) => (name === "profiles" ? [{ origin, value: [{ name: "shop", connections: [entry] }] }] : []),
        consent: {
          load: () => stored,
          async store(fingerprints) {
            stored = fingerprints;
          },
          async ask({ detail }) {
            questions.push(detail.map((line) => render(line, english())).join(" "));
            return answers.shift() ?? false;
          },
        },
      }),
    );
    await observer.consent.request(observer.connection(TOP) ?? assert.fail());
    const api = createApi(observer, TEXT_ADDRESSES);
    return {
      api,
      questions,
      setField(value: unknown) {
        entry.allowTrace = value;
        observer.profiles.reload();
      },
      readAll: async (options: { allowTrace?: boolean } = {}) =>
        [
          await api.search(URI, { text: "apple", ...options }),
          await api.count(URI, { by: ["value"], ...options }),
          await api.mark(URI, options),
        ] as const,
    };
  }

  it("lets programs search, count and mark, unless the call says no", async () => {
    const { readAll } = await open(true);
    for (const { complete } of await readAll({ allowTrace: false })) assert.equal(complete, false);
    assert.ok(await isUntouched());
    const [found, counted, marked] = await readAll();
    assert.deepEqual([found.hits.length, counted.groups[0]?.values, marked.complete], [1, ["apple"], true]);
  });

  it("is named by each gap, and is not set by a value that only looks true", async () => {
    const { readAll } = await open("true");
    assert.equal(observer.profiles.problems[0]?.field, "connections[0].allowTrace");
    for (const { why } of await readAll()) assert.match(why ?? "", /the connection's field “allowTrace”/);
    assert.ok(await isUntouched());
  });

  it("answers for the panel and for tooltips, but keeps the idle times that Analyze Keys reports", async () => {
    const { api, setField } = await open(undefined);
    const search = async (cursor?: string): Promise<unknown> => {
      const request = { filter: compileFilter({ text: "apple" }), limit: 9, cursor };
      const step = await observer.searchStep(child(TOP, "0"), request, signal);
      return step.state === "searching" ? search(step.cursor) : [step.state, step.asksAboutTrace];
    };
    const describeKey = async () => JSON.stringify(await api.describe(`${URI}/cart:7`));
    assert.deepEqual(await search(), ["paused", true]);
    assert.match(await describeKey(), /not read/);
    setField(true);
    await observer.measureKeys(child(TOP, "0"), undefined, signal);
    assert.ok(await isUntouched());
    assert.match(await describeKey(), /"5 (B|bytes)"/);
    assert.deepEqual(await search(), ["complete", undefined]);
  });

  it("is part of the first question about a workspace's connection", async () => {
    const { readAll, questions } = await open(true, "workspace", [true]);
    for (const { complete } of await readAll()) assert.ok(complete);
    assert.equal(questions.length, 1);
    assert.match(questions.join(), /allowTrace/);
  });

  for (const agrees of [true, false])
    it(`is asked about once if a workspace adds it later, and ${agrees ? "applies" : "stays refused"}`, async () => {
      const { api, readAll, setField, questions } = await open(undefined, "workspace", [true, agrees]);
      setField(true);
      assert.equal((await api.search(URI, { text: "apple" })).complete, false);
      assert.ok(await isUntouched());
      await nextTurn();
      for (const { complete } of await readAll()) assert.equal(complete, agrees);
      assert.deepEqual(
        questions.map((question) => question.includes("allowTrace")),
        [false, true],
      );
    });

  it("comes and goes without ending consent, secrets, the session or a mark", async () => {
    const { api, setField, questions } = await open(undefined, "workspace", [true]);
    const profile = () => observer.profiles.byId("shop") ?? assert.fail();
    const connection = () => profile().connections[0] ?? assert.fail();
    const listKeys = () =>
      secretKeys(findSystem("redis") ?? assert.fail(), connection(), "password", { id: "m", isRemote: false });
    await observer.consent.allowAgents(profile());
    const [keys, { id }] = [listKeys(), await api.mark(URI)];
    for (const value of [true, false, undefined]) {
      setField(value);
      observer.consent.assertAgentsAllowed(profile());
      assert.deepEqual([listKeys(), observer.state(connection()).state], [keys, "connected"]);
      assert.deepEqual((await api.changes(id)).changes, []);
    }
    assert.equal(questions.length, 1);
  });
});
