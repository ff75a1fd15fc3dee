import { type Batch, Type, tableFromIPC } from "@uwdata/flechette";
import type { SparkRow } from "../../../core/contract/spark";
import { Failure } from "../../../core/failure";
import { count, type Message, text } from "../../../core/text";

/** Without these, 64-bit integers, decimals and microseconds would be rounded to doubles. */
const EXACT_VALUES = { useBigInt: true, useDecimalInt: true, useBigIntTimestamp: true };

/** @limit Servers | Values in a result of Spark. A row, a list or a struct counts as 8. | {count} */
const MAX_VALUES = 40_000_000;
/** An object takes about as much memory as so many of its fields. */
const OBJECT_VALUES = 8;

/** The rows of one result. A null takes no space in Arrow, so the size of a response does not limit them. */
export class ResultRows {
  readonly rows: SparkRow[] = [];
  private values = 0;

  constructor(private readonly server: Message) {}

  add(arrow: Uint8Array): void {
    // The copy aligns Arrow's buffers.
    const table = tableFromIPC(new Uint8Array(arrow), EXACT_VALUES);
    this.values += table.numRows * OBJECT_VALUES;
    for (const { data } of table.children) for (const batch of data) this.values += countValues(batch, batch.length);
    if (!(this.values <= MAX_VALUES))
      throw new Failure({
        code: "tooLarge",
        what: text(
          "The result from {0} has too many rows or values ({1} rows).",
          this.server,
          count(this.rows.length + table.numRows),
        ),
        fix: text("Ask for fewer rows."),
      });
    for (const row of table) this.rows.push(row);
  }
}

/** @param reads how many of its values are read. The offsets of a faulty list can exceed the length of its items. */
function countValues(batch: Batch<unknown>, reads: number): number {
  const children = batch.children ?? [];
  if (!children.length) return reads;
  const items = batch.type.typeId === Type.Struct ? reads : countItems(batch);
  return children.reduce(
    (sum, child) => sum + countValues(child, Math.max(items, child.length)),
    reads * OBJECT_VALUES,
  );
}

/** The items of all lists or maps of a batch. Spark has no other kind of nested value. */
function countItems({ type, offsets }: Batch<unknown>): number {
  if (type.typeId !== Type.List && type.typeId !== Type.LargeList && type.typeId !== Type.Map)
    throw new Error("an Arrow type that Spark does not send");
  let items = 0;
  for (let at = 1; at < offsets.length; at++) items += Math.max(0, Number(offsets[at]) - Number(offsets[at - 1]));
  return items;
}
