import type { ApiCoverage, ApiSearch } from "../../api";
import { segmentBytes } from "../../core/address";
import { hasConditions } from "../../core/contract/search";
import { coverageOf, gap } from "../../core/coverage";
import { isFailure, orFailure } from "../../core/failure";
import { duration, text } from "../../core/text";
import { suggestName } from "../names/suggest-name";
import { findFollowKind } from "../search/follow/follower";
import { SERVER_WAIT_MS } from "../search/follow/pace";
import { isInKey } from "../search/scope";
import { findSearchOffer } from "../search/unused-options";
import type { Call } from "./call";
import { addHints, apiCoverage } from "./completeness";
import { followSteps } from "./follow-search";
import { InvalidOption } from "./input";
import type { SearchInput } from "./query-input";
import { runQuery } from "./run-query";
import { type ItemSearch, openItemSearch } from "./search-items";
import { pollUntil } from "./wait";

type Search = <Link>(call: Call<Link>, input: SearchInput) => Promise<ApiSearch<Link>>;

/** The time that a search gets even at the deadline. */
const MIN_SEARCH_MS = 2_000;
/** The number of items that show what was there instead of a match. */
const MAX_SEEN = 3;

/**
 * Waits for the first match. Topics and streams are searched once, and then followed. Anything else is searched again.
 * Every look is an ordinary search, so an agent's mask applies to it.
 */
export async function waitForMatch<Link>(
  call: Call<Link>,
  given: SearchInput,
  waitMs: number,
  search: Search,
): Promise<ApiSearch<Link>> {
  if (given.cursor !== undefined) throw new InvalidOption("wait ends at the first match, so it takes no cursor");
  let input: SearchInput = { ...given, limit: 1 };
  const searchWithin = (ms: number, options: SearchInput) =>
    search({ ...call, frontEnd: { ...call.frontEnd, maxSearchMs: Math.max(ms, MIN_SEARCH_MS) } }, options);
  /** The last search of what is stored, and the search of what has arrived since. */
  let stored: ApiSearch<Link> | undefined;
  let log: FollowedLog<Link> | undefined;

  /** In a whole stream, each condition could hold for another entry. Returns true if it has changed the input. */
  async function selectEntries(): Promise<boolean> {
    if (input.entries || !(await isStream(call))) return false;
    input = { ...input, entries: true };
    return true;
  }

  async function look(leftMs: number): Promise<ApiSearch<Link>> {
    if (stored && log) return addArrivals(stored, await log.look(leftMs));
    // The deadline has cut the first search, and another one would get less far.
    if (stored && leftMs === 0 && isCut(stored)) return stored;
    await selectEntries();
    // Following begins first, so that nothing is missed in between.
    const opened = await FollowedLog.open(call, input);
    const found = await searchWithin(leftMs, nameKey(call, input));
    // The stream was created during this look.
    if (found.hits.length && (await selectEntries())) return look(leftMs);
    // A part that was unreadable, or a topic that a pattern does not match yet, may come later.
    log = found.coverage.gaps.some(({ resumable }) => resumable) ? undefined : opened;
    if (found.hits.length || !stored || !isCut(found)) stored = found;
    return stored;
  }

  const last = await pollUntil(call, waitMs, {
    look,
    isMet: ({ hits }) => hits.length > 0,
    isRepeated: () => !log,
  });
  if (last?.hits.length)
    return withGaps(
      last,
      last.coverage.gaps.filter(({ resumable }) => !resumable),
    );

  const { observer, address, signal, render, mask } = call;
  const ended = apiCoverage(coverageOf(0, gap(text("Nothing has matched within {0}.", duration(waitMs)))), render);
  const result = last ?? { hits: [], searched: [], ...apiCoverage(coverageOf(0), render) };
  const others = { ...input, text: undefined, where: undefined, expression: undefined, limit: MAX_SEEN };
  const hasOthers = result.coverage.read > 0 && !input.engine && input.query === undefined;
  const findSeen = (options: SearchInput) => searchWithin(0, options).catch(orFailure(signal));
  let seen = hasOthers ? await findSeen(others) : undefined;
  // Other items with the key say most, but there may be none.
  if (seen && !isFailure(seen) && !seen.hits.length && others.key !== undefined)
    seen = await findSeen({ ...others, key: undefined });
  const gaps = [
    ...ended.coverage.gaps,
    ...result.coverage.gaps.map((one) => ({ ...one, resumable: false, state: "final" as const })),
  ];
  const why = [ended.why, result.why, isCut(result) && render(text("The time was too short to search everything."))];
  return addHints(
    render,
    {
      ...withGaps(result, gaps),
      why: why.filter(Boolean).join("\n"),
      timedOut: true,
      ...(seen && !isFailure(seen) && seen.hits.length > 0 && { seen: seen.hits }),
    },
    !last && text("Nothing exists at this address."),
    !last && !mask && (await suggestName(observer, address, signal)),
  );
}

const isKey = ({ observer, address }: Call): boolean =>
  isInKey(observer, address) && !observer.disclosure(address)?.isEntry?.(address);

const isStream = async (call: Call): Promise<boolean> =>
  isKey(call) && (await findFollowKind(call.observer, call.address, call.signal)) === "stream";

/** A wait for the mere existence of a key needs only its name, which leaves no trace. */
const nameKey = (call: Call, input: SearchInput): SearchInput =>
  isKey(call) && !input.entries && input.query === undefined && !hasConditions(input)
    ? { ...input, key: Uint8Array.from(segmentBytes(call.address.path.at(-1) ?? "")) }
    : input;

const isCut = ({ coverage }: ApiSearch<unknown>): boolean => coverage.gaps.some(({ state }) => state === "scanning");

/** The result with only these gaps, and without a cursor. */
function withGaps<Link>({ cursor: _, why, ...result }: ApiSearch<Link>, gaps: ApiCoverage["gaps"]): ApiSearch<Link> {
  const lines = why?.split("\n").filter((line) => gaps.some((one) => line.includes(one.why))) ?? [];
  return {
    ...result,
    complete: gaps.length === 0,
    coverage: { ...result.coverage, gaps },
    ...(lines.length > 0 && { why: lines.join("\n") }),
  };
}

function addArrivals<Link>(stored: ApiSearch<Link>, arrived: ApiSearch<Link>): ApiSearch<Link> {
  const gaps = new Map([...stored.coverage.gaps, ...arrived.coverage.gaps].map((one) => [one.why, one]));
  const lines = new Set([stored.why, arrived.why].flatMap((why) => why?.split("\n") ?? []));
  // A hint about an empty result no longer holds after a match.
  const hint = arrived.hint ?? (arrived.hits.length ? undefined : stored.hint);
  return {
    hits: arrived.hits,
    searched: [...stored.searched, ...arrived.searched.filter(({ from, to }) => to > from)],
    complete: gaps.size === 0,
    coverage: { read: stored.coverage.read + arrived.coverage.read, gaps: [...gaps.values()] },
    ...(lines.size > 0 && { why: [...lines].join("\n") }),
    ...(hint && { hint }),
    ...((stored.fromReplica ?? arrived.fromReplica) && { fromReplica: true }),
  };
}

/** The records or entries that arrive after it was opened. */
class FollowedLog<Link> {
  private cursor: string | undefined;
  private waitMs = 0;
  private search: ItemSearch<Link> | undefined;

  /** Undefined unless new matches can only arrive at the end of the address. */
  static async open<Link>(call: Call<Link>, input: SearchInput): Promise<FollowedLog<Link> | undefined> {
    const { observer, address } = call;
    const hasOffsets = (input.from && "offset" in input.from) || (input.to && !("time" in input.to));
    if (!address.connection || hasOffsets || input.engine) return undefined;
    const isTopic = findSearchOffer(observer, address)?.finds === "records";
    if (!isTopic && !(input.entries && (await isStream(call)))) return undefined;
    const log = new FollowedLog<Link>();
    const follow = followSteps(call);
    await runQuery(call, input, { hasRows: true, countMatches: () => 1 }, (query) => {
      // Only the first step says where following begins. In later ones, the range still selects records by their times.
      log.search = openItemSearch(call, query, input, (place, request, inner) =>
        follow(
          place,
          request.cursor === undefined
            ? { ...request, from: undefined, to: undefined }
            : { ...request, waitMs: log.waitMs },
          inner,
        ),
      );
      return log.look(0);
    });
    return log;
  }

  async look(leftMs: number): Promise<ApiSearch<Link>> {
    if (!this.search) throw new Error("The log is not open.");
    const end = performance.now() + Math.max(leftMs, MIN_SEARCH_MS);
    this.waitMs = Math.floor(Math.min(leftMs, SERVER_WAIT_MS));
    for (;;) {
      const result = await this.search({ limit: 1, cursor: this.cursor, isOneStep: true });
      this.cursor = result.cursor;
      if (result.hits.length || !isCut(result) || performance.now() >= end) return result;
    }
  }
}
