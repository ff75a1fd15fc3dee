import { type Address, segmentBytes } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { ItemName, ItemSource, ItemState } from "../../../core/contract/changes";
import type { Gap } from "../../../core/contract/coverage";
import type { ValueDecoder } from "../../../core/contract/decoding";
import { gap } from "../../../core/coverage";
import { isFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { type PlacePage, scanPlaces } from "../../kit/changes/scan-places";
import { UNDECODED } from "../../kit/decoded-value";
import { isTrue, valueAt } from "../bson/elements";
import { sortFields } from "../bson/sort-fields";
import { ADMIN, type Queries } from "../client/queries";
import { readDecodedJson } from "../documents/documents";
import { fullName, isCollection, isDocument, notADocument, requireTarget } from "../tree/target";
import { listCollections, listDatabases } from "./places";
import { scanCollection, scanDocument } from "./scan-documents";

export const SECONDARY = gap(text("This member is a secondary, so recent changes may be missing."));

/**
 * @param queries of a client that selects the primary
 * @param urlDatabase the database that the URL names
 */
export function mongodbChanges(
  queries: Queries,
  urlDatabase: string | undefined,
  decoder: ValueDecoder = UNDECODED,
): ItemSource {
  function readPlace(place: Address, cursor: string | undefined, signal: AbortSignal): Promise<PlacePage> {
    const target = requireTarget(place);
    if (isDocument(target)) return scanDocument(queries, place, target, signal);
    if (isCollection(target)) return scanCollection(queries, place, target, cursor, signal);
    if (target.db) return listCollections(queries, place, target.db, signal);
    return listDatabases(queries, place, urlDatabase, signal);
  }

  return {
    kind: "items",
    async scan(address, { cursor }, signal) {
      // A collection may have been created, or replaced by one of another type.
      if (cursor === undefined) queries.forget();
      const page = await scanPlaces(address, cursor, (place, inner) => readPlace(place, inner, signal), signal);
      if (page.cursor !== undefined) return page;
      return { ...page, gaps: [...(page.gaps ?? []), ...(await findSecondaryGaps(queries, signal))] };
    },
    async countItems(address, signal) {
      const target = requireTarget(address);
      if (isDocument(target) || !isCollection(target)) return undefined;
      const [statistics] = await queries.statistics(target.db, [target.collection], signal);
      return isFailure(statistics) ? undefined : statistics?.count;
    },
    async toDocument(address, { value }, signal) {
      const target = requireTarget(address);
      if (!isDocument(target)) throw notADocument();
      const bytes = await readDecodedJson(Buffer.from(value), fullName(target), decoder, signal);
      return { bytes, total: bytes.length, language: "json" };
    },
    nameItem,
    describeChange,
  };
}

/** With `directConnection`, or after an election, the server need not be the primary. */
async function findSecondaryGaps(queries: Queries, signal: AbortSignal): Promise<readonly Gap[]> {
  const hello = await queries.askOptional(ADMIN, { hello: 1 }, signal);
  return isTrue(valueAt(hello, "secondary")) ? [SECONDARY] : [];
}

function nameItem({ path }: Address): ItemName {
  const [scope, collection = "", member] = path.map((name) => shown(name.includes("~") ? segmentBytes(name) : name));
  return { path: collection, member, scope };
}

/** Another order of fields is a change, since MongoDB compares embedded documents in order. */
function describeChange(before: ItemState | undefined, after: ItemState | undefined): Text | undefined {
  if (!before?.value || before.value.length !== after?.value?.length) return undefined;
  const [one, other] = [Buffer.from(before.value), Buffer.from(after.value)];
  if (one.equals(other) || sumBytes(one) !== sumBytes(other)) return undefined;
  return sortFields(one).equals(sortFields(other)) ? text("Only the order of its fields changed.") : undefined;
}

/** The same in any order of the fields, and much cheaper than sorting them. */
const sumBytes = (bytes: Buffer): number => bytes.reduce((sum, byte) => sum + byte, 0);
