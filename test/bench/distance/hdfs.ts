import assert from "node:assert/strict";
import { join } from "node:path";
import { LIBS } from "../../../dev/servers/folders";
import { startHdfs, stopHdfs } from "../../../dev/servers/hdfs";
import { freePort } from "../../../dev/servers/process";
import { dataPort } from "../../systems/hdfs/edits/editing";
import { Files } from "../../systems/hdfs/files";
import { execute } from "../matrix/contenders";
import { type Stage, toApi, type Work } from "./compare";

const FILES = 25;
const ROWS_PER_FILE = 20;
const ROWS = FILES * ROWS_PER_FILE;

/** A directory of small files with JSON lines. */
export async function setUpHdfs({ link, folder, onClose }: Stage) {
  const [dir, httpPort] = [join(folder, "hdfs"), await freePort()];
  onClose(() => stopHdfs(dir));
  const server = await startHdfs({ libs: LIBS, dir, httpPort, rpcPort: await freePort() });
  const storage = new Files(server);
  for (let file = 0; file < FILES; file++) {
    const lines = Array.from({ length: ROWS_PER_FILE }, (_, row) => `${JSON.stringify({ file, row, city: "Lyon" })}\n`);
    await storage.write(["orders", `part-${file}.jsonl`], Buffer.from(lines.join("")));
  }
  const url = `http://127.0.0.1:${await link.relay(httpPort)}`;
  const hostMap = await link.map([`localhost:${dataPort(server)}`]);
  const connection = { system: "hdfs", url, user: "hdfs", hostMap };
  const options = ["-sSfL", "--noproxy", "*", "--connect-to", Object.entries(hostMap).flat().join(":")];
  const curl = async (...args: readonly string[]) => (await execute("curl", [...options, ...args])).stdout;
  const files: Work = {
    connection,
    async ours(observer) {
      const table = await toApi(observer).decode("cluster://p/hdfs/orders", { limit: ROWS });
      assert.equal("rows" in table && table.rows?.length, ROWS);
    },
    async peer() {
      const directory = `${url}/webhdfs/v1/orders`;
      const listed: { pathSuffix: string }[] = JSON.parse(await curl(`${directory}?op=LISTSTATUS`)).FileStatuses
        .FileStatus;
      const urls = listed.map(({ pathSuffix }) => `${directory}/${pathSuffix}?op=OPEN`);
      assert.equal((await curl("--parallel", "--parallel-immediate", ...urls)).trim().split("\n").length, ROWS);
    },
  };
  return { connection, storage, fs: server.fs, files };
}
