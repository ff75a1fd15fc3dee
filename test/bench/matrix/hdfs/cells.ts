import { hash } from "node:crypto";
import { mkdir, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { LIBS, LOCAL } from "../../../../dev/servers/folders";
import { hdfsDfs, startHdfs, stopHdfs } from "../../../../dev/servers/hdfs";
import { SUPERUSER } from "../../../../dev/servers/hdfs-configuration";
import { freePort } from "../../../../dev/servers/process";
import type { Cell, Contender, Family } from "../cell";
import { execute, once, toCli, toFloor } from "../contenders";
import { FILES } from "../files/cells";
import { MIN_FILTERED_ROWS, type OrderFiles, provideOrders, type Query, toOurQuery, toPeers } from "../files/orders";

const PARTS = 1_000;
const ROWS_PER_PART = 500;
/** About 200 MB of JSON lines. */
const LARGE_ROWS = 700_000;
const FORMATS = ["parquet", "orc", "avro", "csv", "jsonl"] as const;
const QUERIES: readonly Query[] = ["text", "condition", "count", "print"];
const CURL = "curl -sSfL --noproxy '*'";

const toShell = (script: string, args: readonly string[], parse: Contender["parse"]): Contender => ({
  command: "bash",
  args: ["-c", `set -eo pipefail; ${script}`, "bash", ...args],
  parse,
});

/** One large file and directories of small ones, against curl and the peers of local files. */
export const listHdfsCells: Family = ({ smoke, folder, scale, onClose }) => {
  const parts = scale(PARTS);
  const start = once(async () => {
    const dir = join(LOCAL, "bench", "matrix-hdfs");
    onClose(() => stopHdfs(dir));
    return startHdfs({ libs: LIBS, dir, httpPort: await freePort(), rpcPort: await freePort() });
  });

  /** Copies the files once. Returns their directory as the command line and curl take it. */
  async function upload(files: OrderFiles) {
    const local = await provideOrders(files, smoke);
    const server = await start();
    const path = `/${basename(local)}`;
    const url = `${server.url}/webhdfs/v1${path}`;
    if (!(await fetch(`${url}?op=GETFILESTATUS`)).ok) {
      await hdfsDfs(server, ["-put", "-d", "-t", "8", local, `${path}.${process.pid}`]);
      await hdfsDfs(server, ["-mv", `${path}.${process.pid}`, path]);
    }
    return { address: server.url.replace("http", "webhdfs") + path, url };
  }

  async function uploadLarge() {
    const { address, url } = await upload({ ...FILES["jsonl.flat"], rows: scale(LARGE_ROWS) });
    return { address: `${address}/part-00000.jsonl`, url: `${url}/part-00000.jsonl?op=OPEN` };
  }

  const planParts = (format: OrderFiles["format"]) => ({
    ...FILES[`${format}.flat`],
    rows: Math.max(parts * ROWS_PER_PART, MIN_FILTERED_ROWS),
    parts,
  });

  async function provideDownload(): Promise<Cell> {
    const { address, url } = await uploadLarge();
    const parse = (output: Buffer) => hash("sha1", output);
    return {
      ours: toCli(["read", address, "--raw"], parse),
      peers: { curl: toShell(`${CURL} "$1"`, [url], parse) },
      floor: await toFloor("hdfs", folder, [url], parse),
    };
  }

  /** A search of files ends at the first match, so the text is in the last line. */
  async function provideText(): Promise<Cell> {
    const { address, url } = await uploadLarge();
    const { stdout } = await execute("bash", ["-c", `${CURL} "$0" | tail -n 1`, url]);
    const { email } = JSON.parse(stdout);
    const parse = (output: Buffer) => output.includes(email);
    return {
      ours: toCli(["search", address, "--text", email, "--jsonl"], parse),
      peers: { "curl, rg": toShell(`${CURL} "$1" | rg -iF "$2"`, [url, email], parse) },
      floor: await toFloor("hdfs", folder, [url, email], parse),
    };
  }

  async function provideRows(): Promise<Cell> {
    const { address, url } = await uploadLarge();
    const ours = toOurQuery(FILES["jsonl.flat"], "text", address);
    return {
      ours,
      peers: { "curl, rg": toShell(`${CURL} "$1" | rg -iF needle`, [url], ours.parse) },
      floor: await toFloor("hdfs", folder, [url, "Needle"], ours.parse),
    };
  }

  async function provideChanges(): Promise<Cell> {
    const { address, url } = await upload(planParts("parquet"));
    const chmod = `${url}/part-00000.parquet?op=SETPERMISSION&user.name=${SUPERUSER}&permission=`;
    const command = ["curl", "-sSf", "--noproxy", "*", "-X", "PUT", `${chmod}664`];
    const prepare = async () => void (await fetch(`${chmod}644`, { method: "PUT" }));
    const list = `${CURL} "$1?op=LISTSTATUS" | jq -c '.FileStatuses.FileStatus[] | del(.accessTime)'`;
    const script = `${list} > "$2"; "\${@:3}"; ${list} | { diff "$2" - || true; }`;
    const parse = (output: Buffer) => [...new Set(output.toString().match(/part-\d+/g))];
    return {
      ours: { ...toCli(["changes", address, "--jsonl", "--", ...command], parse), prepare },
      peers: { "curl, jq": { ...toShell(script, [url, join(folder, "listing"), ...command], parse), prepare } },
    };
  }

  async function provideQuery(files: OrderFiles, query: Query): Promise<Cell> {
    const { address, url } = await upload(files);
    const copies = join(folder, "copies");
    const prepare = () => rm(copies, { recursive: true, force: true }).then(() => mkdir(copies));
    const urls = `${url}/part-[00000-${parts - 1}].${files.format}?op=OPEN`;
    const script = `${CURL} --parallel --parallel-max 8 --no-progress-meter "$1" -o "$2/#1.${files.format}"; exec "\${@:3}"`;
    const peers = Object.entries(await toPeers(files, query, join(copies, "*"), smoke)).map(
      ([name, { command, args, env, parse }]) => [
        `curl, ${name}`,
        { ...toShell(script, [urls, copies, command, ...args], parse), env, prepare },
      ],
    );
    return { ours: toOurQuery(files, query, address), peers: Object.fromEntries(peers) };
  }

  const queries = FORMATS.flatMap((format) =>
    QUERIES.filter((query) => query === "count" || format === "parquet" || format === "jsonl").map((query) => [
      `hdfs.parts.${format}.${query}`,
      () => provideQuery(planParts(format), query),
    ]),
  );
  return {
    "hdfs.large.raw.print": provideDownload,
    "hdfs.large.raw.text": provideText,
    "hdfs.large.jsonl.text": provideRows,
    "hdfs.parts.changes": provideChanges,
    ...Object.fromEntries(queries),
  };
};
