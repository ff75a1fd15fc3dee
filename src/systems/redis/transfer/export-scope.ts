import { getOrCreate } from "../../../core/collections/group-by";
import type { ExportPage } from "../../../core/contract/transfer";
import { gap } from "../../../core/coverage";
import { type Failure, formatReason, isFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { endsAll } from "../../kit/edits";
import type { Opened } from "../client/connect";
import type { TextCommand } from "../client/mixed-pipeline";
import { isKeyDenied, isLost } from "../client/refusals";
import { serverMessage, unexpected } from "../client/replies";
import type { BulkReader } from "../values/bulk-reader";
import type { TextEntry } from "../values/entries";
import { formatElement } from "./key-line";
import { sendPipeline } from "./pipeline";
import { listFeatures } from "./target-features";

const DENIED = text("Your user is not authorized to access them.");

export interface HashFields {
  readonly key: string;
  readonly entries: readonly TextEntry[];
}

/** What the readers of some keys of one node and database share. */
export class ExportScope {
  /** Keys that do not exist. */
  readonly missing: Buffer[] = [];
  readonly hasFieldTtls: boolean;
  private readonly skipped = new Map<string, { readonly why: Text; count: number }>();

  /** @param db for the lines */
  constructor(
    private readonly opened: Opened,
    readonly bulk: BulkReader,
    readonly db: number | undefined,
    private readonly startedAt: number,
  ) {
    this.hasFieldTtls = listFeatures(opened.identity).hasFieldTtls;
  }

  /** Converts a response of PTTL to the time that was left when the export began. */
  toTtl(left: number, sentAt: number): number | undefined {
    return left < 0 ? undefined : Math.min(Number.MAX_SAFE_INTEGER, Math.max(1, left + sentAt - this.startedAt));
  }

  /** The fields of each hash with their TTLs, without those that have expired since they were read. */
  async formatFields(hashes: readonly HashFields[]): Promise<readonly (readonly string[] | Failure)[]> {
    const { bulk, opened } = this;
    const commands = hashes.map(
      ({ key, entries }): TextCommand => [
        "HPTTL",
        key,
        "FIELDS",
        `${entries.length}`,
        ...entries.map(([name]) => name),
      ],
    );
    const [sentAt, responses] = await bulk.inTurn(
      async () => [Date.now(), await sendPipeline(opened.deployment, bulk.db, commands, bulk.signal)] as const,
    );
    return hashes.map(({ entries }, index) => {
      const response = responses[index];
      const ttls = isFailure(response) && /unknown command/i.test(serverMessage(response)) ? [] : response;
      if (!Array.isArray(ttls)) return isFailure(ttls) ? ttls : unexpected("an array");
      return entries.flatMap((entry, at) =>
        Number(ttls[at]) === -2 ? [] : formatElement("hash", entry, this.toTtl(Number(ttls[at] ?? -1), sentAt)),
      );
    });
  }

  /** Leaves out one key. Throws a failure that would affect all others, too. */
  skip(failure: Failure): void {
    if (isLost(failure) || endsAll(failure)) throw failure;
    const isDenied = isKeyDenied(failure);
    getOrCreate(this.skipped, isDenied ? "" : failure.message, () => ({
      why: isDenied ? DENIED : formatReason(failure),
      count: 0,
    })).count++;
  }

  /** A page with the gaps since the last one. */
  toPage(lines: ExportPage["lines"], items: number): ExportPage {
    const gaps = [...this.skipped.values()].map(({ why, count }) => gap(why, { count, unit: "keys" }));
    this.skipped.clear();
    return { lines, items, gaps };
  }
}
