// @needs own:memcached @gate

import assert from "node:assert/strict";
import { memcached, stored, tellMemcached } from "../../../dev/servers/neighbours/memcached";
import { type OwnNeighbour, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { child, root } from "../../../src/core/address";
import type { Answers } from "../../../src/core/contract/edit";
import { CutProxy } from "../../support/cut-proxy";
import { NEVER } from "../../support/session";
import { type Change, type Contest, describeContests, PROFILE, type Target } from "./contest";

const ROOT = root(PROFILE, "memcached");
const OLD = "stale ".padEnd(6_000, "a");
const WRITTEN: Partial<Record<Change, string>> = {
  sameLength: OLD.replace("aaa", "bbb"),
  beyond4KB: `${OLD.slice(0, -1)}b`,
  recreated: "stale again",
  added: "theirs",
};
const OF_VALUES = ["sameLength", "beyond4KB", "recreated"] as const;

describe("edits of Memcached beside another client", () => {
  let server: OwnNeighbour;
  let proxy: CutProxy;
  const tell = (...lines: readonly string[]) => tellMemcached(server.port, lines);

  before(async () => {
    server = await startOwn(memcached);
    proxy = await new CutProxy(server.port).start();
  });

  after(async () => {
    await proxy?.stop();
    await server?.stop();
  });

  /** The other client's values never expire. */
  const contest = (id: string, changes: Contest["changes"], plan: (name: string) => Target["plan"]): Contest => ({
    id,
    variant: changes[0] === "added" ? "of a free name" : undefined,
    changes,
    async prepare(name) {
      if (changes[0] !== "added") await tell(...stored(name, OLD));
      return {
        at: ROOT,
        name,
        plan: plan(name),
        change: (kind) =>
          tell(...(kind === "recreated" ? [`delete ${name}`] : []), ...stored(name, WRITTEN[kind] ?? "")),
        hasChange: async (kind) => (await tell(`mg ${name} v t`)).endsWith(` t-1\r\n${WRITTEN[kind]}\r\n`),
      };
    },
  });

  const onKey = (id: string, answers: Answers = {}) =>
    contest(id, OF_VALUES, (name) => (source) => source.plan(id, [child(ROOT, name)], answers, NEVER));
  const onRoot = (id: string, changes: Contest["changes"], answer: (name: string) => Answers) =>
    contest(id, changes, (name) => (source) => source.plan(id, [ROOT], answer(name), NEVER));
  const value = Buffer.from("ours");

  describeContests(
    "memcached",
    () => ({
      connection: { server: `127.0.0.1:${proxy.port}` },
      proxies: [proxy],
      isWrite: (request) => /^(?:add|cas|delete|md|touch) /.test(request.toString("latin1")),
    }),
    [
      onRoot("setKey", ["added"], (name) => ({ name, value })),
      onRoot("setKey", OF_VALUES, (name) => ({ name, value })),
      onKey("replaceValue", { value }),
      onKey("setTtl", { ttl: "1h" }),
      onKey("delete"),
      onRoot("deletePattern", OF_VALUES, (name) => ({ pattern: `${name}*` })),
      contest(
        "save",
        OF_VALUES,
        (name) => (source) =>
          source.write?.(child(ROOT, name), value, Buffer.from(OLD), NEVER) ?? assert.fail("It cannot save."),
      ),
    ],
  );
});
