// Estimates what the rest of a table's read will cost, from how fast it has been so far.

import type { Address } from "../../core/address";
import type { Range } from "../../core/contract/system";
import { type Clock, systemClock } from "../../core/deadline";
import { duration, size, type Text, text } from "../../core/text";
import { MINUTE_MS, SECOND_MS } from "../../core/time-units";
import type { Table } from "../../decoders/table";
import type { FileSession } from "../../systems/kit/cluster-files";

/** The first seconds of a read are spent on opening files, and say little about its speed. */
const MIN_MEASURED_MS = 4 * SECOND_MS;
/** A read that takes longer than this in all shows its cost. */
const LONG_READ_MS = MINUTE_MS;

/**
 * Says how much a long read transfers, and how long it will go on. Undefined for a short read, and while that is unknown.
 * @param table The table that is read, without the partitions that are left out.
 * @param rows The rows that have been read.
 */
export type EstimateCost = (table: Table, rows: number) => Text | undefined;

/** Counts the bytes that the files of one table transfer. */
export class ReadMeter {
  private bytes = 0;
  /** The size of the file that was read last. */
  private fileBytes: number | undefined;

  constructor(private readonly clock: Pick<Clock, "now"> = systemClock) {}

  /** The same session, whose reads are counted. */
  watch(session: FileSession): FileSession {
    const read = async (address: Address, range: Range, signal: AbortSignal) => {
      const part = await session.read(address, range, signal);
      this.bytes += part.bytes.length;
      this.fileBytes = part.total ?? this.fileBytes;
      return part;
    };
    return {
      read,
      children: (...request) => session.children(...request),
      find: (...request) => session.find(...request),
    };
  }

  /** Begins to measure one pass through the table. */
  begin(): EstimateCost {
    const startedAt = this.clock.now();
    const before = this.bytes;
    let isLong = false;
    return (table, rows) => {
      const elapsed = this.clock.now() - startedAt;
      const moved = this.bytes - before;
      if (elapsed < MIN_MEASURED_MS || moved === 0 || rows === 0) return undefined;
      const whole = table.estimateSize?.() ?? { bytes: this.fileBytes, rows: table.total };
      // A format that does not state its rows has no columns to skip either, so all its bytes are read.
      const share = whole.rows ? rows / whole.rows : moved / (whole.bytes ?? 0);
      isLong ||= elapsed / share > LONG_READ_MS;
      if (!isLong || !(share < 1)) return undefined;
      return text(
        "Reading the whole table transfers about {0}, and will take about {1} more.",
        size(moved / share),
        duration(roundUp(elapsed / share - elapsed)),
      );
    };
  }
}

/** An estimate has no use for single seconds. */
function roundUp(ms: number): number {
  const step = ms > 2 * MINUTE_MS ? MINUTE_MS : 10 * SECOND_MS;
  return Math.ceil(ms / step) * step;
}
