import { cassandra, withCql } from "../../../../dev/servers/neighbours/cassandra";
import { startOwn } from "../../../../dev/servers/neighbours/neighbour";
import { bundle } from "../../bundle";
import type { Cell, Family } from "../cell";
import { once, parseLines, toCli, toFloor } from "../contenders";
import type { PeerTask } from "./peer";
import { createReading, insertReadings } from "./readings";

const ROWS = 200_000;
const ALL = "SELECT * FROM shop.readings";

const parse = (output: Buffer): readonly string[] =>
  parseLines<Record<string, unknown>>(output)
    .map((line) =>
      line.values ? `${line.values} ${line.count}` : JSON.stringify(line.value ?? line).replace(".000Z", "Z"),
    )
    .sort();

/** One table, against a script with the official driver, which lets the server filter. */
export const listCassandraCells: Family = ({ folder, scale, onClose }) => {
  const start = once(async () => {
    const { port, stop } = await startOwn(cassandra);
    onClose(stop);
    await withCql(port, (client) => insertReadings(client, 0, scale(ROWS)));
    return { port, peer: await bundle("test/bench/matrix/cassandra/peer.ts", folder) };
  });

  const compare = (flags: readonly string[], task: Omit<PeerTask, "port">) => async (): Promise<Cell> => {
    const { port, peer } = await start();
    const table = `cassandra://127.0.0.1:${port}/shop/readings`;
    const command = task.by ? ["count", table] : ["search", table, "--values"];
    return {
      ours: toCli([...command, "--jsonl", ...flags], parse),
      peers: { driver: { command: process.execPath, args: [peer, JSON.stringify({ ...task, port })], parse } },
    };
  };

  const text = createReading(scale(ROWS) - 1).note.slice(0, 20);
  return {
    "cassandra.table.text": compare(["--text", text], { cql: ALL, text }),
    "cassandra.table.condition": async () => ({
      ...(await compare(["--expression", "amount < 1"], { cql: `${ALL} WHERE amount < 1 ALLOW FILTERING` })()),
      floor: await toFloor("cassandra", folder, [`${(await start()).port}`], parse),
    }),
    "cassandra.table.count": compare(["--by", "city"], { cql: "SELECT city FROM shop.readings", by: "city" }),
    "cassandra.table.print": compare([], { cql: ALL }),
    "cassandra.partition.condition": compare(["--expression", "device = D-1"], { cql: `${ALL} WHERE device = 'D-1'` }),
  };
};
