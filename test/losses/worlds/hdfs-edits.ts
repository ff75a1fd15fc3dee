import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Random } from "../../support/random";
import type { ChosenEdit, Editable } from "../edits/editable";
import { getItem, type Item, isAbsent, type State, THEIRS } from "../edits/state";
import { QUIET } from "../snapshot";
import { type FileStatus, locate, startHdfsWorld, USER } from "./hdfs";

/** The directory that entries are moved to. The items are its entries, and those beside it. */
const DESTINATION = `/${QUIET}`;

const toPath = (name: string) => locate("main", name);
const listTop = (present: State): string[] => [...present.keys()].filter((name) => name.lastIndexOf("/") === 0).sort();
const isFile = (item: Item): boolean => item.content !== undefined;

export async function startHdfsEdits(): Promise<Editable> {
  const world = await startHdfsWorld();
  const { files } = world;
  const folder = mkdtempSync(join(tmpdir(), "cluster-observer-losses-"));
  /** By the ID and length of their files. HDFS can only append. */
  const contents = new Map<string, string>();
  const write = (name: string, content: string) =>
    files.write(toPath(name), Buffer.from(content), { "user.name": USER });

  /** The parts of a directory are its files. */
  async function readItem(name: string, { type, fileId, length, permission }: FileStatus): Promise<Item> {
    const item: Record<string, string> = { id: `${fileId}`, permission };
    const version = `${fileId} ${length}`;
    if (type === "FILE") {
      if (!contents.has(version)) contents.set(version, await files.content(...toPath(name)));
      return { ...item, content: contents.get(version) };
    }
    for (const inner of await world.list("main", name))
      item[`/${inner.pathSuffix}`] = JSON.stringify(await readItem(`${name}/${inner.pathSuffix}`, inner));
    return item;
  }

  const withEntries =
    (choose: (random: Random, names: readonly [string, ...string[]], present: State) => ChosenEdit | undefined) =>
    (random: Random, present: State) => {
      const [first, ...others] = random.sample(listTop(present), 1 + random.below(3));
      return first === undefined ? undefined : choose(random, [first, ...others], present);
    };

  function upload(random: Random, present: State): ChosenEdit | undefined {
    const names = random.sample(
      listTop(present).filter((name) => isFile(getItem(present, name))),
      2,
    );
    for (const name of names) writeFileSync(join(folder, name), `uploaded ${random.seed()}`);
    const answers = { files: names.map((name) => join(folder, name)) };
    const request = { kind: "edit", id: "upload", paths: [toPath("")], answers } as const;
    return names.length ? { title: `upload ${names}`, request, targets: names, unit: "items" } : undefined;
  }

  return {
    world: {
      ...world,
      async stop() {
        rmSync(folder, { recursive: true, force: true });
        await world.stop();
      },
    },
    hasTransactions: false,
    edits: [
      withEntries((_, names) => editEntries("delete", names, { how: "trash" })),
      withEntries((_, [name], present) => {
        const edit = editEntries("move", [name], { directory: `/${toPath(DESTINATION).join("/")}` });
        const to = DESTINATION + name;
        return present.has(to) ? undefined : { ...edit, targets: [name, to], unit: "move" };
      }),
      withEntries((random, names) => ({
        ...editEntries("setPermission", names, { mode: `7${random.below(5)}1` }),
        unit: "parts",
        parts: ["permission"],
      })),
      upload,
    ],
    isWrite: (request) => /^(PUT|DELETE) /.test(request.toString("latin1", 0, 7)),
    async fill(random) {
      await world.fill(random);
      await world.remove("main");
      await files.mkdir(...toPath(DESTINATION));
      await files.set("SETOWNER", toPath(DESTINATION), { owner: USER });
      for (const name of ["part-0", "part 1.csv", "北京 a+b%.txt", "notes", "logs/one", "logs/two", "day=1/one"])
        await write(name, `${random.seed()}`);
    },
    async read() {
      const items = new Map<string, Item>();
      for (const directory of ["", DESTINATION])
        for (const status of await world.list("main", directory)) {
          const name = `${directory}/${status.pathSuffix}`;
          // A failed upload may leave its temporary file.
          if (name !== DESTINATION && !name.endsWith(".part")) items.set(name, await readItem(name, status));
        }
      return items;
    },
    async write(random, name, present) {
      const [item, content] = [getItem(present, name), `${THEIRS} ${random.seed()}`];
      if (isAbsent(item)) return write(name, content);
      await random.pick([
        () => write(isFile(item) ? name : `${name}/${THEIRS}`, content),
        () => (isFile(item) ? files.append(toPath(name), Buffer.from(content)) : write(`${name}/one`, content)),
        () => files.set("SETPERMISSION", toPath(name), { permission: `7${random.below(8)}2` }),
        () => files.remove(...toPath(name)),
      ])();
    },
  };
}

const editEntries = (id: string, names: readonly string[], answers: Readonly<Record<string, string>>): ChosenEdit => ({
  title: `${id} ${names}`,
  request: { kind: "edit", id, paths: names.map(toPath), answers },
  targets: names,
  unit: "items",
});
