import { hash } from "node:crypto";
import { SUPERUSER } from "../../../dev/servers/hdfs-configuration";
import { servers } from "../../../dev/servers/shared";
import { CutProxy } from "../../support/cut-proxy";
import type { Random } from "../../support/random";
import { Files, forEach } from "../../systems/hdfs/files";
import { BUSY, type Elements, QUIET } from "../snapshot";
import { type Area, RENAMED, type World } from "../world";

export interface FileStatus {
  readonly pathSuffix: string;
  readonly type: "FILE" | "DIRECTORY";
  readonly fileId: number;
  readonly length: number;
  readonly childrenNum: number;
  readonly permission: string;
}

export const USER = `losses-${process.pid}`;
/** It has the areas, and the user's trash. */
const HOME = ["user", USER];
const DIRECTORIES = ["logs", "day=1", "day=1/北京 a+b%"];
const DIRECTORY: Elements = ["directory"];
/** More than one page of a listing. */
const MANY_ENTRIES = 1_050;

/** A copy has the name of its source, so each area is a directory `data` in a parent of its own. */
export const locate = (area: Area, name = ""): string[] => [...HOME, area, "data", ...name.split("/").filter(Boolean)];

interface HdfsWorld extends World {
  readonly files: Files;
  list(area: Area, directory: string): Promise<readonly FileStatus[]>;
}

export async function startHdfsWorld(): Promise<HdfsWorld> {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  const proxy = await new CutProxy(Number(new URL(hdfs.url).port)).start();
  /** The contents of files, by their ID and length. HDFS can only append. */
  const contents = new Map<string, Elements>();

  /** Sends a request that only the NameNode answers. */
  async function ask(method: string, path: readonly string[], query: string, user = SUPERUSER): Promise<unknown> {
    const url = `${hdfs.url}/webhdfs/v1/${path.map(encodeURIComponent).join("/")}?user.name=${user}&op=${query}`;
    const response = await fetch(url, { method });
    const body = await response.text();
    if (!response.ok) throw new Error(`${method} ${url}: ${body}`);
    return body && JSON.parse(body);
  }
  const mkdir = async (path: readonly string[]) => void (await ask("PUT", path, "MKDIRS", USER));
  const makeContent = (random: Random) => Buffer.from(`${random.seed()}`.repeat(random.spread(20_000)));
  const write = (random: Random, name: string, user = USER) =>
    files.write(locate("main", name), makeContent(random), { "user.name": user });

  async function list(area: Area, directory: string): Promise<readonly FileStatus[]> {
    const listing = (await ask("GET", locate(area, directory), "LISTSTATUS")) as {
      FileStatuses: { FileStatus: FileStatus[] };
    };
    return listing.FileStatuses.FileStatus;
  }

  async function readBelow(area: Area, directory: string, items: Map<string, Elements>): Promise<void> {
    for (const { pathSuffix, type, fileId, length, childrenNum } of await list(area, directory)) {
      const [name, version] = [`${directory}/${pathSuffix}`, `${fileId} ${length}`];
      if (type === "FILE" && !contents.has(version))
        contents.set(version, [`${length} bytes, ${hash("sha1", await files.content(...locate(area, name)))}`]);
      items.set(name, contents.get(version) ?? DIRECTORY);
      if (childrenNum > 0) await readBelow(area, name, items);
    }
  }

  return {
    system: "hdfs",
    kind: "files",
    connection: { url: `http://127.0.0.1:${proxy.port}`, user: USER },
    proxy,
    files,
    list,
    faults: {
      async denied(random) {
        const path = random.pick([locate("copy"), ...DIRECTORIES.map((name) => locate("main", name))]);
        await files.set("SETPERMISSION", path, { permission: random.pick(["555", "000"]) });
        return () => files.set("SETPERMISSION", path, { permission: "755" });
      },
      async full(random) {
        const path = [...HOME, "copy"];
        await ask("PUT", path, `SETQUOTA&namespacequota=${2 + random.below(20)}`);
        return () => ask("PUT", path, "SETQUOTA&namespacequota=-1");
      },
    },
    locate,
    locateGroup: (name) => locate("main", name),
    async fill(random) {
      await files.remove(...HOME);
      await files.mkdir(...HOME);
      await files.set("SETOWNER", HOME, { owner: USER });
      for (const path of [locate("copy"), locate("main", BUSY), locate("main", QUIET)]) await mkdir(path);
      for (const directory of ["", ...DIRECTORIES])
        for (const name of ["part-0", "part 1.csv"]) await write(random, `${directory}/${name}`);
      const many = Array.from({ length: random.chance(0.2) ? MANY_ENTRIES : 2 }, (_, at) =>
        locate("main", `logs/empty-${at}`),
      );
      await forEach(many, 8, mkdir);
    },
    async change(random, present) {
      const names = [...present].filter(
        ([name, content]) => content !== DIRECTORY && !name.includes(BUSY) && !name.includes(QUIET),
      );
      const makeName = () => `${random.pick(["", ...DIRECTORIES])}/added-${random.seed()}`;
      for (const name of [makeName(), `${makeName()}/nested/part-0`]) await write(random, name);
      for (const name of random.sample(names.map(([one]) => one).sort(), random.below(3))) {
        const path = locate("main", name);
        await random.pick([
          () => write(random, name),
          () => files.append(path, Buffer.from("more")),
          () => files.remove(...path),
          () => files.set("RENAME", path, { destination: `/${locate("main", makeName() + RENAMED).join("/")}` }),
        ])();
      }
      await write(random, `/${QUIET}/added-${random.seed()}`);
    },
    async writeBusy(random, activity) {
      // The superuser is not affected by a denied directory.
      const name = activity === "beside" ? `${BUSY}/${random.below(4)}` : `logs/${BUSY}-${random.below(4)}`;
      if (random.chance(0.3)) return files.remove(...locate("main", name));
      await write(random, name, SUPERUSER).catch((error: unknown) => {
        // A restore may move the file to the trash while it is written.
        if (!/FileNotFound|LeaseExpired|does not exist|AlreadyBeingCreated/.test(`${error}`)) throw error;
      });
    },
    async read(area) {
      const items = new Map<string, Elements>();
      await readBelow(area, "", items);
      return items;
    },
    async remove(area, names = [""]) {
      for (const name of names) await files.remove(...locate(area, name));
      await mkdir(locate(area));
    },
    async stop() {
      await proxy.stop();
      await files.remove(...HOME);
    },
  };
}
