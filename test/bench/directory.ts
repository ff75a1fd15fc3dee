import { join } from "node:path";
import { prepareHdfs, startHdfs, stopHdfs } from "../../dev/servers/hdfs";
import { fileName, fillImage } from "../../dev/servers/hdfs-image";
import { freePort } from "../../dev/servers/process";
import { child, root } from "../../src/core/address";
import type { Observer } from "../../src/observer/observer";
import { createFilesTab } from "../../src/vscode/panels/pages/directory/files-tab";
import { DirectoryReading } from "../../src/vscode/panels/pages/directory/reading";
import { Files, forEach } from "../systems/hdfs/files";
import { createView, observeHdfs } from "../vscode/panels/pages/directory/opened";
import { alternate, planRounds, type Sample } from "./rounds";

const LOCAL = join(__dirname, "..", "..", ".local");
const FEW = 1_000;

/** The page of a directory with many files, against that of one with 1,000. It leaves out the webview, which gets as many rows. */
export async function run({ smoke }: { readonly smoke: boolean }): Promise<object> {
  const entries = smoke ? 3_000 : 100_000;
  const dir = join(LOCAL, "bench", `directory-${entries}`);
  const start = { libs: join(LOCAL, "lib"), dir, heap: "512m", httpPort: await freePort(), rpcPort: await freePort() };
  let observer: Observer | undefined;
  try {
    await fillImage((await prepareHdfs(start)).server, "many", entries + FEW);
    const server = await startHdfs(start);
    const files = new Files(server);
    await files.mkdir("few");
    const moved = Array.from({ length: FEW }, (_, index) => fileName(entries + index));
    await forEach(moved, 16, (name) => files.set("RENAME", ["many", name], { destination: `/few/${name}` }));
    const opened = observeHdfs({ url: server.url });
    observer = opened;
    const sides = {
      ours: () => timePage(opened, "many", fileName(entries - 1)),
      thousandFiles: () => timePage(opened, "few", fileName(entries + FEW - 1)),
    };
    return { entries, firstRows: await alternate(sides, planRounds(smoke, 5)) };
  } finally {
    await observer?.dispose();
    await stopHdfs(dir);
  }
}

/** The time until the first rows, and until the oldest file leads them. That one is the last of the listing. */
async function timePage(observer: Observer, name: string, oldest: string): Promise<Sample> {
  const directory = child(root("p", "hdfs"), name);
  const view = createView(directory, { sort: { column: "modified", descending: false } });
  const begin = performance.now();
  let reading: DirectoryReading | undefined;
  let ms: number | undefined;
  return new Promise<Sample>((resolve, reject) => {
    reading = new DirectoryReading(
      observer,
      directory,
      ({ snapshot, failure }) => {
        if (failure) reject(failure);
        if (!snapshot) return;
        createFilesTab(snapshot)
          .table(snapshot, view)
          .then(({ rows }) => {
            ms ??= performance.now() - begin;
            if (rows[0]?.id === oldest) resolve({ ms, finalOrderMs: performance.now() - begin });
          }, reject);
      },
      { wantsSizes: true },
    );
    reading.set({ paused: false });
  }).finally(() => reading?.dispose());
}
