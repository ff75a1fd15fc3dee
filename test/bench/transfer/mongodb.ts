import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { MongoClient } from "mongodb";
import { mongodb } from "../../../dev/servers/neighbours/mongodb";
import { startOwn } from "../../../dev/servers/neighbours/neighbour";
import type { Cell, Cells, Contender, Family } from "../matrix/cell";
import { once, toCli } from "../matrix/contenders";
import { insertDocuments } from "../matrix/mongodb/cells";
import { measure } from "../matrix/race";

const parse = (output: Buffer) =>
  Number(/(?:exported |Added |\t)([\d,]+) (?:item|record|document)/i.exec(`${output}`)?.[1]?.replaceAll(",", ""));

/** Against mongoexport and mongoimport on the PATH (conda-forge's mongo-tools), which a smoke run cannot count on. */
export const mongodbTransfers: Family = ({ folder, scale, smoke, onClose }): Cells => {
  const provide = once(async (): Promise<Record<"export" | "import", Cell>> => {
    const [profiles, ours, theirs] = [
      join(folder, "mongodb.json"),
      join(folder, "documents.jsonl"),
      join(folder, "mongoexport.json"),
    ];
    const server = await startOwn(mongodb);
    onClose(server.stop);
    const url = `mongodb://127.0.0.1:${server.port}/shop`;
    const client = new MongoClient(url);
    onClose(() => client.close());
    await insertDocuments(client.db().collection("orders"), scale(1_000_000));
    await writeFile(
      profiles,
      JSON.stringify([{ name: "bench", access: "edit", connections: [{ system: "mongodb", url }] }]),
    );
    const cli = (command: string, collection: string, ...args: string[]) =>
      toCli([command, `cluster://bench/mongodb/shop/${collection}`, "--profiles", profiles, ...args], parse);
    const tool = (command: string, ...args: string[]): Contender => ({
      command,
      args: ["--uri", url, ...args],
      suffix: "2>&1",
      parse,
    });
    const exporter = { ...cli("export", "orders"), suffix: `2>&1 > "${ours}"` };
    const mongoexport = tool("mongoexport", "-c", "orders", "--jsonFormat=canonical", "--out", theirs);
    const prepareImport = (file: string, writer: Contender) => async () => {
      if (!existsSync(file)) await measure(writer);
      await client.db().dropCollection("copy");
    };
    return {
      export: { ours: exporter, peers: { mongoexport } },
      import: {
        ours: { ...cli("import", "copy", ours, "--yes"), prepare: prepareImport(ours, exporter) },
        peers: {
          mongoimport: {
            ...tool("mongoimport", "-c", "copy", "--file", theirs),
            prepare: prepareImport(theirs, mongoexport),
          },
        },
      },
    };
  });
  if (smoke) return {};
  return {
    "mongodb.export": async () => (await provide()).export,
    "mongodb.import": async () => (await provide()).import,
  };
};
