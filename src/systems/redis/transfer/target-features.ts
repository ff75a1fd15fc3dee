import type { ImportInput } from "../../../core/contract/transfer";
import { isFailure } from "../../../core/failure";
import { plural, type Text, text } from "../../../core/text";
import { badLine } from "../../kit/transfer/lines";
import { type Identity, isFrom, knowsFieldTtls } from "../client/identity";
import { refusalText } from "../client/refusals";
import type { RedisEditContext } from "../keys/edit-context";
import { TEMPORARY_MARK } from "../permits/imports";
import { fromLatin1 } from "../values/entries";
import { hasMoreItems, type KeyLine } from "./key-line";

export type TargetFeatures = ReturnType<typeof listFeatures>;

/** What a server can store. One that hides its version is asked for everything, so that nothing is lost silently. */
export function listFeatures(identity: Identity) {
  const isUnknown = identity.version === undefined;
  return {
    hasFieldTtls: isUnknown || knowsFieldTtls(identity),
    hasIdleConsumers: isUnknown || isFrom(identity, 6, 2),
    hasStreamCounters: isUnknown || isFrom(identity, 7, 0),
    hasReleasedEntries: isUnknown || (identity.product === "Redis" && isFrom(identity, 8, 8)),
  };
}

/**
 * How the DUMP of a time series begins: RDB_TYPE_MODULE_2, the mark of a 64-bit number, and the first 48 bits of that, which
 * spell `TSDB-TYP` in Base64.
 */
const TIME_SERIES_DUMP = `\x07\x81${Buffer.from("TSDB-TYP", "base64url").toString("latin1")}`;

export const isTimeSeries = (line: KeyLine): boolean =>
  line.type === "dump" && line.items[0]?.startsWith(TIME_SERIES_DUMP) === true;

/** RedisTimeSeries drops the rules of a series that RESTORE creates, and those that lead to one that is deleted. */
export const warnOfTimeSeries = (keys: number): readonly Text[] =>
  keys === 0
    ? []
    : [
        plural(
          keys,
          "1 time series loses its compaction rules for good. Create them again with TS.CREATERULE.",
          "{0} time series lose their compaction rules for good. Create them again with TS.CREATERULE.",
        ),
      ];

/** Beyond about so many strings, these types allocate each by itself, which takes far more memory than a short one has bytes. */
const UNPACKED_TYPES: ReadonlySet<string> = new Set(["hash", "set", "zset"]);
const MAX_PACKED_STRINGS = 128;
const STRING_OVERHEAD = 24;

/** Collects what the lines to be written need from the server. */
export class FeatureNeeds {
  bytes = 0;
  hasTtls = false;
  timeSeries = 0;
  private fieldTtls = 0;
  private dumps = 0;
  private hasConsumers = false;
  private hasReleased = false;
  private json: KeyLine | undefined;

  add(line: KeyLine): void {
    this.bytes += line.bytes.length;
    if (UNPACKED_TYPES.has(line.type) && hasMoreItems(line, MAX_PACKED_STRINGS))
      this.bytes += line.itemCount * STRING_OVERHEAD;
    this.hasTtls ||= line.ttlMs !== undefined || line.fieldTtls !== undefined;
    this.fieldTtls += line.fieldTtls?.size ?? 0;
    if (line.type === "json") this.json ??= line;
    if (line.type === "dump" && line.isFirst) this.dumps++;
    if (isTimeSeries(line)) this.timeSeries++;
    if (line.type !== "stream") return;
    this.hasConsumers ||= line.stream?.groups.some(({ consumers }) => consumers.length > 0) ?? false;
    this.hasReleased ||= line.entries.some(({ pending }) => pending.some(({ consumer }) => consumer === null));
  }

  /** Rejects if the server lacks a type. Returns what it cannot keep of the others. */
  async check(
    { opened: { deployment, identity, home }, signal }: RedisEditContext,
    input: ImportInput,
  ): Promise<readonly Text[]> {
    const { json, fieldTtls, dumps } = this;
    if (json) {
      const key = fromLatin1(json.key + TEMPORARY_MARK);
      const [probe] = await deployment.batch(home, [{ key, command: ["JSON.GET", key] }], signal);
      if (isFailure(probe) && probe.code === "unsupported")
        throw badLine(input, json.number, text("It is a JSON key, but {0}.", refusalText("JSON.SET", probe)));
    }
    const { hasFieldTtls, hasIdleConsumers, hasReleasedEntries } = listFeatures(identity);
    return [
      fieldTtls > 0 &&
        !hasFieldTtls &&
        plural(
          fieldTtls,
          "1 hash field loses its TTL, which needs Redis 7.4 or Valkey 9.",
          "{0} hash fields lose their TTLs, which need Redis 7.4 or Valkey 9.",
        ),
      dumps > 0 &&
        plural(
          dumps,
          "1 key is in the DUMP format, which an older or different server refuses.",
          "{0} keys are in the DUMP format, which an older or different server refuses.",
        ),
      this.hasConsumers &&
        !hasIdleConsumers &&
        text("Consumers without pending entries are left out, since they need Redis 6.2."),
      this.hasReleased &&
        !hasReleasedEntries &&
        text("Entries that XNACK has released go to a consumer with an empty name."),
    ].filter((line) => line !== false);
  }
}
