// @needs hdfs @gate

import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SUPERUSER } from "../../../dev/servers/hdfs-configuration";
import { servers } from "../../../dev/servers/shared";
import { type Address, child, root } from "../../../src/core/address";
import type { Answers } from "../../../src/core/contract/edit";
import { joinPath, type Path } from "../../../src/systems/hdfs/client/path";
import { CutProxy } from "../../support/cut-proxy";
import { NEVER } from "../../support/session";
import { Files } from "../../systems/hdfs/files";
import { type Change, type Contest, describeContests, PROFILE, type Target } from "./contest";

/** The requests that change a path of the user. Temporary files and the directories of the trash come first. */
const WRITE = /^(?:DELETE |PUT \S*op=RENAME|PUT (?!\S*\.part\?)\S*op=SET|PUT (?!\S*\.Trash)\S*op=MKDIRS)/;
const TOP = `contests-${process.pid}`;
const TRASH = ["user", SUPERUSER, ".Trash", "Current", TOP];
const OLD = "a".repeat(6_000);
const CONTENTS: Readonly<Record<Change, string>> = {
  sameLength: `b${OLD.slice(1)}`,
  beyond4KB: `${OLD.slice(1)}b`,
  recreated: "again",
  unmatched: "",
  added: `${OLD}more`,
};
const OF_FILES = ["added", "sameLength", "beyond4KB", "recreated"] as const;

const toAddress = (path: Path): Address => child(root(PROFILE, "hdfs"), ...path);

describe("edits of HDFS beside another client", () => {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  const proxy = new CutProxy(Number(new URL(hdfs.url).port));
  const folder = mkdtempSync(join(tmpdir(), "co-contests-"));
  const write = (path: Path, content: string) => files.write(path, Buffer.from(content));
  const holds = async (path: Path, content: string) => (await files.content(...path).catch(String)) === content;

  before(async () => {
    await proxy.start();
    await files.mkdir(TOP, "moved");
  });

  after(async () => {
    await proxy.stop();
    await Promise.all([files.remove(TOP), files.remove(...TRASH)]);
    rmSync(folder, { recursive: true });
  });

  type Data = Omit<Target, "plan">;

  async function createFile(name: string, path: Path = [TOP, name]): Promise<Data> {
    await write(path, OLD);
    return {
      at: toAddress(path),
      name,
      async change(kind) {
        if (kind === "added") return files.append(path, Buffer.from("more"));
        if (kind === "recreated") await files.remove(...path);
        return write(path, CONTENTS[kind]);
      },
      hasChange: (kind) => holds(path, CONTENTS[kind]),
    };
  }

  /** The other client changes a file two levels below. */
  const createDirectory = async (name: string): Promise<Data> => ({
    ...(await createFile(name, [TOP, name, "day=1", "part-0"])),
    at: toAddress([TOP, name]),
  });

  /** A path that is free until the other client takes it. */
  const leaveFree = async (name: string, path: Path = [TOP, name]): Promise<Data> => ({
    at: toAddress([TOP]),
    name,
    change: () => write(path, "theirs"),
    hasChange: () => holds(path, "theirs"),
  });

  const withSetting = (setting: "permission" | "replication", theirs: string) => async (name: string) => {
    const path = [TOP, name];
    const operation = setting === "permission" ? "SETPERMISSION" : "SETREPLICATION";
    return {
      ...(await createFile(name)),
      change: (kind) =>
        kind === "recreated"
          ? files.write(path, Buffer.from(OLD), { [setting]: theirs })
          : files.set(operation, path, { [setting]: theirs }),
      hasChange: async () => `${(await files.status(...path))[setting]}` === theirs,
    } satisfies Data;
  };

  const from = (at: (name: string) => Path, create: (name: string) => Promise<Data>) => async (name: string) => ({
    ...(await create(name)),
    at: toAddress(at(name)),
  });

  /** The edit takes a file of its own to a path that the other client takes first. */
  const towards = (source: (name: string) => Path, to: (name: string) => Path) => async (name: string) => {
    await write(source(name), OLD);
    return { ...(await leaveFree(name, to(name))), at: toAddress(source(name)) };
  };

  function writeLocal(...names: readonly string[]): string {
    mkdirSync(join(folder, ...names.slice(0, -1)), { recursive: true });
    writeFileSync(join(folder, ...names), "ours");
    return join(folder, names[0] ?? "");
  }

  const edit = (
    id: string,
    variant: string | undefined,
    changes: Contest["changes"],
    create: (name: string) => Promise<Data>,
    answer: (name: string) => Answers = () => ({}),
    kind = id,
  ): Contest => ({
    id,
    variant,
    changes,
    async prepare(name) {
      const data = await create(name);
      return { ...data, plan: (source) => source.plan(kind, [data.at], answer(name), NEVER) };
    },
  });

  const inTop = (name: string) => [TOP, name];
  const inTrash = (name: string) => [...TRASH, name];
  const chooseFile = (name: string) => ({ files: [writeLocal(name)] });
  const intoMoved = () => ({ directory: joinPath([TOP, "moved"]) });
  const TAKEN = "to a path that is taken";

  describeContests(
    "hdfs",
    () => ({
      connection: { url: `http://127.0.0.1:${proxy.port}`, user: SUPERUSER },
      proxies: [proxy],
      isWrite: (request) => WRITE.test(request.toString("latin1")),
    }),
    [
      edit("makeDirectory", undefined, ["added"], leaveFree, (name) => ({ name })),
      edit("newFile", undefined, ["added"], leaveFree, (name) => ({ name })),
      edit("rename", undefined, ["recreated"], createFile, (name) => ({ name: `${name}.new` })),
      edit(
        "rename",
        TAKEN,
        ["added"],
        towards((name) => [TOP, `from-${name}`], inTop),
        (name) => ({ name }),
      ),
      edit("move", undefined, ["recreated", "added"], createFile, intoMoved),
      edit(
        "move",
        TAKEN,
        ["added"],
        towards(inTop, (name) => [TOP, "moved", name]),
        intoMoved,
      ),
      edit("setPermission", undefined, ["sameLength", "recreated"], withSetting("permission", "600"), () => ({
        mode: "666",
      })),
      edit("setReplication", undefined, ["sameLength", "recreated"], withSetting("replication", "3"), () => ({
        replication: "2",
      })),
      edit("upload", "of a new file", ["added"], leaveFree, chooseFile),
      edit(
        "upload",
        "over a file",
        OF_FILES,
        from(() => [TOP], createFile),
        chooseFile,
      ),
      edit(
        "upload",
        "over a file, without the trash",
        OF_FILES,
        from(
          () => TRASH,
          (name) => createFile(name, inTrash(name)),
        ),
        chooseFile,
      ),
      edit(
        "uploadFolder",
        undefined,
        OF_FILES,
        from(() => [TOP], createDirectory),
        (name) => ({ folder: writeLocal(name, "day=1", "part-0") }),
      ),
      edit("restore", undefined, ["recreated", "added"], (name) => createFile(name, inTrash(name))),
      edit("restore", TAKEN, ["added"], towards(inTrash, inTop)),
      ...["trash", "forever"].flatMap((how) => [
        edit("delete", `${how}, of a file`, OF_FILES, createFile, () => ({ how })),
        edit("delete", `${how}, of a directory`, OF_FILES, createDirectory, () => ({ how })),
      ]),
      edit("save", "from a local file", OF_FILES, createFile, chooseFile, "editFile"),
      {
        id: "save",
        changes: OF_FILES,
        async prepare(name) {
          const data = await createFile(name);
          const [content, loaded] = [Buffer.from("ours"), Buffer.from(OLD)];
          return { ...data, plan: (source) => source.write?.(data.at, content, loaded, NEVER) ?? assert.fail() };
        },
      },
    ],
  );
});
