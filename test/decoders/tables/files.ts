import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Decoded } from "../../../src/core/values/decoded";
import type { Rows } from "../../../src/decoders/table";
import { canonical } from "../canonical";

const folder = join(__dirname, "../vectors/tables");

export const tableBytes = (name: string): Uint8Array => new Uint8Array(readFileSync(join(folder, name)));

/** What the original writers say is in the files, a row each: see vectors/tables.py. */
export const expectedRows = JSON.parse(readFileSync(join(folder, "rows.json"), "utf8")) as Record<
  "orc" | "avro" | "sequence",
  string[]
>;

export const written = ({ rows }: Rows): string[] =>
  rows.map((row) => canonical(row.map((value): Decoded => (value === undefined ? null : value))));
