import type { Address } from "../../core/address";
import type { SearchRequest } from "../../core/contract/search";
import type { Connection } from "../../core/contract/system";
import { Failure } from "../../core/failure";
import { joinSentences, type Text, text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import { findSystem } from "../../systems/index";
import { LOCAL_FILES } from "../local-files/addresses";
import type { Sessions } from "../sessions";
import { findSearchOffer } from "./unused-options";

type Range = Pick<SearchRequest, "from" | "to" | "entries">;

/** Why a search of the connection also reads items outside the range; undefined if it keeps to it. */
function explainIgnoredRange(connection: Connection | undefined, { from, to, entries }: Range): Text | undefined {
  if (!connection || (!from && !to)) return undefined;
  const offer = findSystem(connection.system)?.offers?.search;
  // The source reports each key that is not a stream.
  if (entries && offer?.hasEntries)
    return [from, to].every((position) => !position || "time" in position)
      ? undefined
      : text("A stream can only be limited by time.");
  if (!offer?.hasTimes && connection.system !== LOCAL_FILES.system)
    return text("Keys, documents and rows have no time or offset of their own.");
  // A log, which can be followed, takes any range.
  if (offer?.follows || (!to && from && "time" in from)) return undefined;
  return text("Files and znodes can only be limited to those changed since a time.");
}

/** The hint for a search that ignores its range at one of the addresses. */
export function buildRangeHint(
  sessions: Pick<Sessions, "connection">,
  addresses: readonly Address[],
  range: Range,
): Text | undefined {
  if (!range.from && !range.to) return undefined;
  for (const address of addresses) {
    // The messages of a channel have times, although the keys of the same server have none.
    if (findSearchOffer(sessions, address)?.follows?.(address)) continue;
    const why = explainIgnoredRange(sessions.connection(address), range);
    if (why) return text("Hits may be outside the range. {0}", why);
  }
  return undefined;
}

const USE_CONDITION = text("Use a condition on a field instead, such as {0}.", "value.created >= 2026-03-04");

/** Rejects a range that would be ignored, since a count of everything would pass for that of the range. */
export function checkCountedRange(connection: Connection | undefined, range: Range): void {
  const why = explainIgnoredRange(connection, range);
  if (!why) return;
  const mayBeStream = !range.entries && findSystem(connection?.system ?? "")?.offers?.search?.hasEntries;
  throw new Failure({
    code: "unsupported",
    misuse: true,
    what: text("These items cannot be counted in this range."),
    why,
    fix: mayBeStream
      ? joinSentences(USE_CONDITION, text("For the entries of a stream, add {0}.", nameOption("entries", true)))
      : USE_CONDITION,
  });
}

/** Rejects a range that an export would ignore, since whoever imports it would get everything. */
export function checkExportedRange(
  sessions: Pick<Sessions, "connection">,
  address: Address,
  { from, to }: Range,
): void {
  checkRangeOfRecord(sessions, address, { from, to });
  const why = explainIgnoredRange(sessions.connection(address), { from, to });
  if (!why) return;
  const ofStream = text(
    "A stream is exported as a whole. For its entries in a range, use search with {0} and {1}.",
    nameOption("entries", true),
    nameOption("values", true),
  );
  throw new Failure({
    code: "invalid",
    what: text("These items cannot be exported in this range."),
    why,
    fix: findSearchOffer(sessions, address)?.hasEntries ? joinSentences(USE_CONDITION, ofStream) : USE_CONDITION,
  });
}

export function checkRangeOfRecord(
  sessions: Pick<Sessions, "connection">,
  address: Address,
  { from, to }: Range,
): void {
  if ((from || to) && findSearchOffer(sessions, address)?.isRecord?.(address))
    throw new Failure({
      code: "invalid",
      what: text("One record has no range."),
      fix: text("Use the address of its partition or topic."),
    });
}

/** The earliest plausible time in milliseconds, which is in 1973. A smaller number was probably meant as seconds. */
const MIN_PLAUSIBLE_TIME = 1e11;

/** Explains a result without matches, if its range is empty or implausibly early. */
export function explainEmptyRange({ from, to }: Range): Text | undefined {
  if (!to || "group" in to) return undefined;
  const isEmpty =
    "time" in to
      ? to.time <= (from && "time" in from ? from.time : 0)
      : to.offset <= (from && "offset" in from ? from.offset : 0n);
  if (isEmpty)
    return text(
      "The range is empty: its end is exclusive, and not after its start. Leave both out to read everything.",
    );
  return "time" in to && to.time < MIN_PLAUSIBLE_TIME
    ? text("The range ends before 1974. A number is a time in milliseconds.")
    : undefined;
}
