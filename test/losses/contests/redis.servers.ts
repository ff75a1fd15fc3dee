// @needs own:redis python @gate

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { valkeyProgram } from "../../../dev/servers/valkey";
import { type Address, child, root } from "../../../src/core/address";
import type { Answers } from "../../../src/core/contract/edit";
import { compileFilter } from "../../../src/features/search/filter";
import { createLockEdit, LOCK_EDIT_IDS } from "../../../src/observer/edits/lock-edits";
import { openImportFile } from "../../../src/observer/edits/transfer/import-file";
import type { Observer } from "../../../src/observer/observer";
import { Watching } from "../../features/locks/watching";
import { NEVER } from "../../support/session";
import { locksOf } from "../../systems/redis/locks/masters";
import { type Command, sendAll, startRedisWorld } from "../worlds/redis";
import { type Change, type Contest, describeContests, PROFILE, type Target } from "./contest";

/** The commands that change a key of the user. An import writes its temporary keys first. */
const WRITE =
  /\r\n(?:EXEC|EVAL|EVALSHA|DELIFEQ|PUBLISH|XACK|XCLAIM|XGROUP|XADD|RPUSHX|RENAME|RENAMENX)\r\n|\r\n(?:SET|DEL|UNLINK|PEXPIRE|PERSIST)\r\n\$\d+\r\n[^:\r]+\r\n/;
const DATABASE = child(root(PROFILE, "redis"), "0");
const HOUR_S = 3_600;
const OF_STRINGS = ["sameLength", "beyond4KB", "recreated"] as const;

const toAddress = (...path: readonly string[]): Address => child(DATABASE, ...path);

describe("edits of Redis beside another client", () => {
  let world: Awaited<ReturnType<typeof startRedisWorld>>;
  const folder = mkdtempSync(join(tmpdir(), "co-contests-"));
  const watchers: Watching[] = [];
  const send = (...commands: readonly Command[]) => sendAll(world.main, commands);
  const ask = (...[name, ...args]: Command) => world.main.call(name, ...args);

  // Fields have no time to live before Redis 7.4.
  before(async () => {
    world = await startRedisWorld(await valkeyProgram());
  });

  after(async () => {
    for (const watching of watchers) await watching.end();
    await world?.stop();
    rmSync(folder, { recursive: true });
  });

  type Data = Omit<Target, "plan">;

  async function createString(name: string): Promise<Data> {
    const old = "stale ".padEnd(6_000, "a");
    const written: Partial<Record<Change, string>> = {
      sameLength: old.replace("aaa", "bbb"),
      beyond4KB: `${old.slice(0, -1)}b`,
      recreated: "stale again",
      unmatched: old.replace("stale", "fresh"),
    };
    await send(["SET", name, old]);
    return {
      at: toAddress(name),
      name,
      change: (kind) =>
        send(...(kind === "recreated" ? [["DEL", name] as const] : []), ["SET", name, written[kind] ?? ""]),
      hasChange: async (kind) => (await ask("GET", name)) === written[kind],
    };
  }

  /** A hash whose field `kettle` has this many digits. */
  async function createHash(name: string, length = 1): Promise<Data> {
    const old = "9".repeat(length);
    const written = `${old.slice(0, -1)}8`;
    await send(["HSET", name, "kettle", old, "teapot", "3"]);
    return {
      at: toAddress(name),
      name,
      change: (kind) =>
        kind === "added"
          ? send(["HSET", name, "cup", written])
          : send(...(kind === "recreated" ? [["DEL", name] as const] : []), ["HSET", name, "kettle", written]),
      hasChange: async (kind) => (await ask("HGET", name, kind === "added" ? "cup" : "kettle")) === written,
    };
  }

  async function createList(name: string, length: number): Promise<Data> {
    const old = "9".repeat(length);
    const written = `${old.slice(0, -1)}8`;
    await send(["RPUSH", name, old, "second"]);
    return {
      at: toAddress(name),
      name,
      change: () => send(["LSET", name, 0, written]),
      hasChange: async () => (await ask("LINDEX", name, 0)) === written,
    };
  }

  /** A name that is free until the other client takes it. */
  const leaveFree = async (name: string): Promise<Data> => ({
    at: DATABASE,
    name,
    change: () => send(["SET", name, "theirs"]),
    hasChange: async () => (await ask("GET", name)) === "theirs",
  });

  /** A stream of three entries. The first is pending at `worker`, and the other client claims it. */
  async function createStream(name: string): Promise<Data> {
    await send(
      ...[1, 2, 3].map((id): Command => ["XADD", name, `${id}-0`, "job", id]),
      ["XGROUP", "CREATE", name, "mail", "0"],
      ["XREADGROUP", "GROUP", "mail", "worker", "COUNT", 1, "STREAMS", name, ">"],
      ["XCLAIM", name, "mail", "worker", 0, "1-0", "IDLE", HOUR_S * 1_000],
    );
    return {
      at: toAddress(name, "mail"),
      name: "1-0",
      change: () => send(["XCLAIM", name, "mail", "rival", 0, "1-0"]),
      hasChange: async () => ((await ask("XPENDING", name, "mail", "-", "+", 1, "rival")) as unknown[]).length === 1,
    };
  }

  const edit = (
    id: string,
    variant: string | undefined,
    changes: Contest["changes"],
    create: (name: string) => Promise<Data>,
    answer: (name: string) => Answers = () => ({}),
  ): Contest => ({
    id,
    variant,
    changes,
    async prepare(name) {
      const data = await create(name);
      return { ...data, plan: (source) => source.plan(id, [data.at], answer(name), NEVER) };
    },
  });

  const inDatabase = (create: (name: string) => Promise<Data>) => async (name: string) => ({
    ...(await create(name)),
    at: DATABASE,
  });

  const onMatches = (id: string, changes: Contest["changes"], answers: Answers): Contest => ({
    id,
    variant: "of a search's matches",
    changes,
    async prepare(name) {
      const data = await createString(name);
      const test = { filter: compileFilter({ text: "stale" }), readsValues: true };
      return { ...data, plan: (source) => (source.ifMatching?.(test) ?? source).plan(id, [data.at], answers, NEVER) };
    },
  });

  async function findRows(observer: Observer, at: Address, rows: number): Promise<readonly Address[]> {
    const { entries } = await observer.entries(at, {}, NEVER);
    return entries.slice(0, rows).map((entry) => entry.target());
  }

  const onRows = (id: string, variant: string, create: (name: string) => Promise<Data>, rows = 1): Contest => ({
    id,
    variant,
    changes: ["sameLength"],
    async prepare(name) {
      const data = await create(name);
      return {
        ...data,
        plan: async (source, observer) =>
          source.plan(id, await findRows(observer, data.at, rows), { value: "0" }, NEVER),
      };
    },
  });

  const saving = (variant: string, changes: Contest["changes"], create: typeof createHash, content: string) => ({
    id: "save",
    variant,
    changes,
    async prepare(name: string): Promise<Target> {
      const data = await create(name);
      return {
        ...data,
        async plan(source, observer) {
          const { bytes } = await observer.read(data.at, { offset: 0, length: 1 << 20 }, NEVER);
          return source.write?.(data.at, Buffer.from(content), bytes, NEVER) ?? assert.fail("It cannot save.");
        },
      };
    },
  });

  const importing = (
    variant: string,
    changes: Contest["changes"],
    create: (name: string) => Promise<Data>,
    write: (name: string) => string,
  ): Contest => ({
    id: "import",
    variant,
    changes,
    keepsChange: create === leaveFree,
    async prepare(name) {
      const file = join(folder, name);
      writeFileSync(file, `${write(name)}\n`);
      const input = await openImportFile(file, NEVER);
      return {
        ...(await create(name)),
        plan: async (source) =>
          source.import?.(DATABASE, input, { replace: true }, NEVER) ?? assert.fail("It cannot import."),
      };
    },
  });

  const onLock = (id: (typeof LOCK_EDIT_IDS)[number]): Contest => ({
    id,
    changes: ["sameLength", "recreated"],
    async prepare(unique) {
      const name = `lock-${unique}`;
      const [ours, theirs] = ["a", "b"].map((letter) => letter.repeat(32));
      await send(["FLUSHALL"], ["SET", name, `${ours}`, "EX", HOUR_S]);
      return {
        at: toAddress(name),
        name,
        change: () => send(["DEL", name], ["SET", name, `${theirs}`, "EX", HOUR_S]),
        hasChange: async () => (await ask("GET", name)) === theirs && Number(await ask("TTL", name)) <= HOUR_S,
        async plan() {
          const watching = await Watching.begin(undefined, { ...world.connection, "locks.patterns": [name] });
          watchers.push(watching);
          const lock = await watching.see(name);
          const openSource = async () => locksOf(watching.session);
          const { source } = createLockEdit(id, { lock, access: "edit", openSource, onChange() {} });
          return source.plan(id, [DATABASE], { ttl: "2h" }, NEVER);
        },
      };
    },
  });

  const toValue = (type: string, value: string) => (name: string) => ({ name, type, value: Buffer.from(value) });
  const toLine = (type: string, value: unknown) => (key: string) => JSON.stringify({ key, type, value });
  const LONG = 1_100_000;

  describeContests(
    "redis",
    () => ({
      connection: world.connection,
      proxies: [world.proxy],
      isWrite: (request) => WRITE.test(request.toString("latin1")),
    }),
    [
      edit("setKey", "of a free name", ["added"], leaveFree, toValue("string", "ours")),
      edit("setKey", "of a name in use", OF_STRINGS, inDatabase(createString), toValue("string", "ours")),
      edit("replaceValue", "of a string", OF_STRINGS, createString, toValue("string", "ours")),
      edit("replaceValue", "of a hash", ["sameLength", "added"], createHash, toValue("hash", '{"kettle":"20"}')),
      saving("of a string", OF_STRINGS, createString, "ours"),
      saving("of a hash", ["sameLength", "recreated"], createHash, '{"kettle":"20","teapot":"3"}'),
      ...[createString, leaveFree].map((create) =>
        edit(
          "rename",
          create === leaveFree ? "to a free name" : "over another key",
          create === leaveFree ? ["added"] : OF_STRINGS,
          async (name) => {
            await send(["SET", `${name}-source`, "ours"]);
            return { ...(await create(name)), at: toAddress(`${name}-source`) };
          },
          (name) => ({ name }),
        ),
      ),
      edit(
        "setTtl",
        undefined,
        ["sameLength", "recreated"],
        async (name) => {
          await send(["SET", name, "old", "EX", HOUR_S]);
          return {
            at: toAddress(name),
            name,
            change: (kind) =>
              send(kind === "recreated" ? ["SET", name, "new", "EX", 9 * HOUR_S] : ["EXPIRE", name, 9 * HOUR_S]),
            hasChange: async () => Number(await ask("TTL", name)) > 8 * HOUR_S,
          };
        },
        () => ({ ttl: "20m" }),
      ),
      onMatches("setTtl", ["unmatched"], { ttl: "20m" }),
      edit("delete", "of a string", OF_STRINGS, createString),
      edit("delete", "of a hash", ["sameLength", "added"], createHash),
      onMatches("delete", ["unmatched", ...OF_STRINGS], {}),
      edit("deletePattern", undefined, OF_STRINGS, inDatabase(createString), (name) => ({ pattern: `${name}*` })),
      edit("addEntry", undefined, ["added"], createHash, () => ({ field: "cup", value: "1" })),
      ...["changeEntry", "deleteEntry"].flatMap((id) => [
        onRows(id, "of a hash", createHash),
        onRows(id, "of a field above 1 MB", (name) => createHash(name, LONG)),
        onRows(id, "of a list", (name) => createList(name, 1)),
        onRows(id, "of an element above 1 MB", (name) => createList(name, LONG)),
      ]),
      onRows(
        "deleteEntry",
        "of several fields",
        async (name) => ({ ...(await createHash(name, LONG)), name: "kettle" }),
        2,
      ),
      edit("acknowledge", undefined, ["unmatched"], createStream),
      edit("claim", undefined, ["unmatched"], createStream, () => ({ consumer: "ours" })),
      edit(
        "setPosition",
        undefined,
        ["sameLength"],
        async (name) => ({
          ...(await createStream(name)),
          name: "mail",
          change: () => send(["XGROUP", "SETID", name, "mail", "0"]),
          hasChange: async () => ((await ask("XINFO", "GROUPS", name)) as string[][])[0]?.includes("0-0") === true,
        }),
        () => ({ position: "end" }),
      ),
      {
        ...edit("publish", undefined, ["added"], leaveFree, (channel) => ({ channel, message: "hello" })),
        keepsChange: true,
      },
      importing("of a free name", ["added"], leaveFree, toLine("string", "ours")),
      importing("over a string", OF_STRINGS, createString, toLine("string", "ours")),
      importing("over a hash", ["sameLength", "added"], createHash, toLine("hash", [["kettle", "20"]])),
      importing("of commands", OF_STRINGS, createString, (name) => `SET ${name} ours`),
      ...LOCK_EDIT_IDS.map(onLock),
    ],
  );
});
