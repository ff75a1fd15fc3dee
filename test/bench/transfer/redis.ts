import { createWriteStream } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { ownServer, writer } from "../../systems/redis/own-server";
import { bundle } from "../bundle";
import type { Cell, Contender, Family } from "../matrix/cell";
import { once, toCli } from "../matrix/contenders";
import { measure } from "../matrix/race";
import { createRow, toFields } from "../matrix/redis/data";

/** The command for each item: a string of 200 bytes, or a hash of seven fields. */
const COMMANDS = {
  string: (id: number) => ["SET", `order:${id}`, JSON.stringify(createRow(id))],
  hash: (id: number) => ["HSET", `order:${id}`, ...toFields(createRow(id)).map(String)],
};
type Kind = keyof typeof COMMANDS;

function* encodeCommands(kind: Kind, items: number): Generator<string> {
  let encoded = "";
  for (let id = 0; id < items; id++) {
    const parts = COMMANDS[kind](id);
    encoded += `*${parts.length}\r\n${parts.map((part) => `$${Buffer.byteLength(part)}\r\n${part}\r\n`).join("")}`;
    if (id % 1_000 !== 0) continue;
    yield encoded;
    encoded = "";
  }
  yield encoded;
}

const findNumber = (pattern: RegExp) => (output: Buffer) => Number(pattern.exec(`${output}`)?.[1]?.replaceAll(",", ""));

/** Exports against a bare socket that only counts its responses, and imports against `redis-cli --pipe`. */
export const redisTransfers: Family = ({ folder, scale, onClose }) => {
  const [profiles, commands, lines] = [
    join(folder, "redis.json"),
    join(folder, "keys.resp"),
    join(folder, "keys.jsonl"),
  ];
  const place = ["cluster://bench/redis/0", "--profiles", profiles];
  const start = once(async () => {
    const server = await ownServer(["--appendonly", "no", "--save", ""]);
    const client = writer(server);
    onClose(async () => {
      client.disconnect();
      await server.stop();
    });
    const connections = [{ system: "redis", url: server.url }];
    await writeFile(profiles, JSON.stringify([{ name: "bench", access: "edit", connections }]));
    return { port: `${server.port}`, prepare: async () => void (await client.flushall()) };
  });

  async function provide(kind: Kind): Promise<Record<"export" | "import" | "commands", Cell>> {
    const { port, prepare } = await start();
    const pipe: Contender = {
      command: "redis-cli",
      args: ["-p", port, "--pipe"],
      suffix: `< "${commands}"`,
      parse: findNumber(/errors: 0, replies: (\d+)/),
      prepare,
    };
    const exporter = {
      ...toCli(["export", ...place, "--allow-trace"], findNumber(/"items":\s*(\d+)/)),
      suffix: `> "${lines}" && tail -n 1 "${lines}"`,
    };
    const importer = {
      ...toCli(["import", ...place, lines, "--yes"], findNumber(/([\d,]+) keys were added/)),
      prepare,
    };
    const args = [await bundle("test/bench/changes/bare-pipeline.ts", folder), port];
    await pipeline(encodeCommands(kind, scale(1_000_000)), createWriteStream(commands));
    await prepare();
    await measure(pipe);
    await measure(exporter);
    return {
      export: {
        ours: exporter,
        peers: { bare: { command: process.execPath, args, parse: findNumber(/"keys":(\d+)/) } },
      },
      import: { ours: importer, peers: { "redis-cli": pipe } },
      commands: {
        ours: { ...importer, ...toCli(["import", ...place, commands, "--yes"], importer.parse) },
        peers: { "redis-cli": pipe },
      },
    };
  }

  const cells: Record<string, () => Promise<Cell>> = {};
  for (const kind of ["string", "hash"] as const) {
    const provided = once(() => provide(kind));
    for (const operation of ["export", "import", "commands"] as const)
      cells[`redis.${kind}.${operation}`] = async () => (await provided())[operation];
  }
  return cells;
};
