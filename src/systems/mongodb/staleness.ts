import { setTimeout as sleep } from "node:timers/promises";
import type { Gap } from "../../core/contract/coverage";
import type { ExportPage } from "../../core/contract/transfer";
import { gap } from "../../core/coverage";
import { text } from "../../core/text";
import type { FindGap } from "../kit/search/walk-options";
import { valueAt } from "./bson/elements";
import { SECONDARY } from "./changes/source";
import { ADMIN, type Queries } from "./client/queries";
import type { ReadPreference } from "./client/read-preference";
import { parseHello } from "./health/responses";

/** A healthy secondary of a busy replica set is always a few milliseconds behind, and is given this time to catch up. */
const CATCH_UP = { attempts: 20, pauseMs: 100 };

const BEHIND = gap(
  text(
    "The secondary that was read lags behind the primary, so recent changes are missing. Use readPreference=primary.",
  ),
);
const ROUTED = gap(
  text("The router may have read from secondaries, so recent changes may be missing. Use readPreference=primary."),
);

export interface ReadMembers {
  /** of the client that reads the documents */
  readonly queries: Queries;
  readonly mode: ReadPreference["mode"];
  /** of a client that selects the primary */
  readonly primary: Queries;
}

/**
 * Begins a reading, and waits a moment for a secondary that is behind. The result gives the gap of the member that is
 * read then, if it lacks something that the primary had when the reading began.
 */
export async function watchStaleness({ queries, mode, primary }: ReadMembers, signal: AbortSignal): Promise<FindGap> {
  const first = await readMember(queries, signal);
  if (first?.kind !== "member")
    return async () => (first?.kind === "router" && !mode.startsWith("primary") ? ROUTED : undefined);
  const leader = first.role === "primary" ? first : await readMember(primary, signal);
  const wanted = leader?.role === "primary" ? leader.applied : undefined;
  async function compare(signal: AbortSignal): Promise<Gap | undefined> {
    const member = await readMember(queries, signal);
    if (!member || member.role === "primary") return undefined;
    if (wanted === undefined || member.applied === undefined) return SECONDARY;
    return member.applied < wanted ? BEHIND : undefined;
  }
  let found = await compare(signal);
  for (let attempt = 0; found === BEHIND && attempt < CATCH_UP.attempts; attempt++) {
    await sleep(CATCH_UP.pauseMs);
    found = await compare(signal);
  }
  // After an election or a lost connection, another member is read.
  return async (signal) => {
    found ??= await compare(signal);
    return found;
  };
}

/** Adds a gap unless each member that is read has all that the primary had when the export began. */
export async function* withStalenessGap(
  pages: AsyncIterable<ExportPage>,
  members: ReadMembers,
  signal: AbortSignal,
): AsyncGenerator<ExportPage> {
  const findGap = await watchStaleness(members, signal);
  for await (const page of pages) {
    if (page.items) await findGap(signal);
    yield page;
  }
  const found = await findGap(signal);
  if (found) yield { lines: [], items: 0, gaps: [found] };
}

/** `applied` is the timestamp of its newest oplog entry. */
async function readMember(queries: Queries, signal: AbortSignal) {
  // `hello` is missing before MongoDB 4.2.10, and its old name works everywhere.
  const hello = await queries.askOptional(ADMIN, { ismaster: 1 }, signal);
  return (
    hello && { ...parseHello(hello), applied: valueAt(hello, "lastWrite", "opTime", "ts")?.bytes.readBigUInt64LE() }
  );
}
