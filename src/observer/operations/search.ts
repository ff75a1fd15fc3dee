import type { ApiSearch } from "../../api";
import { Failure } from "../../core/failure";
import { checkQueryLength } from "../../core/input/query-length";
import { type Text, text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import { isLocalAddress } from "../local-files/addresses";
import { findLanguage, requireLanguage } from "../search/language";
import { listPlaces } from "../search/profile-places";
import { isPattern } from "../search/query";
import { findSearchOffer } from "../search/unused-options";
import type { Call } from "./call";
import { addHints } from "./completeness";
import type { FollowingFrontEnd } from "./follow-search";
import { InvalidOption } from "./input";
import type { SearchInput } from "./query-input";
import { parseRowCursor } from "./row-cursor";
import { runQuery } from "./run-query";
import { openItemSearch } from "./search-items";

/** Begins the cursor of a search whose condition was taken as a pattern. */
const PATTERN_MARK = "*";

/** Searches an address, or the default places of a profile one after the other. */
export async function search<Link>(call: Call<Link>, input: SearchInput): Promise<ApiSearch<Link>> {
  if (input.wait !== undefined)
    return (await import("./wait-for-match")).waitForMatch(call, input, input.wait, searchStored);
  const { followOutput }: FollowingFrontEnd<Link> = call.frontEnd;
  if (!followOutput) return searchStored(call, input);
  await checkLocalFile(call);
  return (await import("./follow-search")).followSearch(call, checkStatement(call, input), followOutput);
}

/** Rejects unless a local address is a file or directory. A later failure would name its internal address. */
async function checkLocalFile({ observer, address }: Call): Promise<void> {
  if (isLocalAddress(address) && observer.connection(address))
    await (await import("../local-files/session")).findNode(address);
}

async function searchStored<Link>(call: Call<Link>, given: SearchInput): Promise<ApiSearch<Link>> {
  await checkLocalFile(call);
  if (given.engine) return import("./on-spark").then(({ searchOnSpark }) => searchOnSpark(call, given));
  const input = checkStatement(call, given);
  const wasPattern = input.cursor?.startsWith(PATTERN_MARK) ?? false;
  const cursor = wasPattern ? input.cursor?.slice(PATTERN_MARK.length) : input.cursor;
  const first = cursor === undefined ? undefined : { wasPattern, wasTable: parseRowCursor(cursor) !== undefined };
  const hasRows = Boolean(input.entries || input.values) || isLocalAddress(call.address);
  const countMatches = ({ hits }: ApiSearch<Link>) => hits.length;
  return runQuery(call, input, { hasRows, first, countMatches }, async (query) => {
    const page = { ...input, cursor };
    const rows = query.isTable && (await (await import("./search-rows")).searchRows(call, query, page));
    const found = rows || (await openItemSearch(call, query, page)(page));
    const result = first ? found : addHints(call.render, found, ...explainHits(call, input, found.hits));
    return isPattern(query) && result.cursor !== undefined
      ? { ...result, cursor: PATTERN_MARK + result.cursor }
      : result;
  });
}

/** The results of a query may exist nowhere else, so its hits have their values. */
function checkStatement({ observer, address, mask }: Call, input: SearchInput): SearchInput {
  if (input.query === undefined) return input;
  if (mask)
    throw new Failure({
      code: "forbidden",
      what: text("Agents cannot send a query, since it could show masked fields."),
      fix: text("To filter by contents, search with an expression."),
    });
  checkQueryLength(input.query);
  if (!input.query.trim()) throw new InvalidOption("query must not be empty");
  requireLanguage(observer, address);
  return { ...input, values: input.values ?? true };
}

/** Why the hits are not those that the address or the order asks for. */
function explainHits<Link>(
  { observer, address, mask, screen }: Call<Link>,
  { order, text: wanted = "" }: SearchInput,
  hits: ApiSearch<Link>["hits"],
): readonly (Text | false | undefined)[] {
  const places = listPlaces(observer, address, screen);
  const isOrdered =
    hits.every(({ entry, time }) => entry && time !== undefined) ||
    places.every((place) => findSearchOffer(observer, place)?.follows?.(place));
  const language = hits.length || mask ? undefined : findLanguage(observer, address);
  return [
    language &&
      new RegExp(language.start, "i").test(wanted) &&
      text("This was searched for as text. To run it as a query, use {0}.", nameOption("query")),
    order &&
      hits.length > 1 &&
      !isOrdered &&
      text("Only records and the entries of streams follow {0}.", nameOption("order")),
    findSearchOffer(observer, address)?.isRecord?.(address) &&
      text("A search at the address of a record reads its whole partition. A range of offsets narrows it."),
  ];
}
