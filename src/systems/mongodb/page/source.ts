// The facts and tabs of a collection's page.
import type { Address } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { PageSource, PageSummary, TabContent } from "../../../core/contract/place-page";
import { isFailure, nothingAt } from "../../../core/failure";
import { plural, size, text } from "../../../core/text";
import { documentIn, textIn, valueAt } from "../bson/elements";
import { encodeDocument } from "../bson/write";
import type { CollectionName, Queries } from "../client/queries";
import { laidOut, noCollection } from "../documents/documents";
import { isCollection, parseTarget } from "../tree/target";
import { readIndexTable } from "./index-table";

export const createPages = (queries: Queries): PageSource => ({
  readSummary: (address, signal) => readSummary(queries, requireCollection(address), signal),
  async readTab(address, tab, signal) {
    const name = requireCollection(address);
    if (tab === "definition") return readDefinition(queries, address, name, signal);
    const isView = valueAt(await queries.definition(name, signal), "options", "viewOn");
    return isView ? undefined : readIndexTable(queries, address, name, signal);
  },
});

function requireCollection(address: Address): CollectionName {
  const target = parseTarget(address);
  if (isCollection(target)) return target;
  throw nothingAt(address);
}

async function readSummary(queries: Queries, name: CollectionName, signal: AbortSignal): Promise<PageSummary> {
  const definition = await queries.definition(name, signal);
  const viewOn = textIn(valueAt(definition, "options", "viewOn"));
  if (viewOn) return { facts: [{ text: text("View on {0}", shown(viewOn)) }], tabs: {} };
  const [numbers] = queries.isDenied(name) ? [] : await queries.statistics(name.db, [name.collection], signal);
  if (!numbers || queries.isDenied(name)) return { facts: [], tabs: {} };
  if (isFailure(numbers)) throw numbers;
  const note = text(
    "From the statistics of the collection. On shards, they can include documents that are being moved.",
  );
  return {
    facts: [
      numbers.count === undefined
        ? { text: text("time series") }
        : { text: plural(numbers.count, "1 document", "{0} documents"), note },
      { text: size(numbers.size) },
      { text: text("{0} of indexes", size(numbers.indexSize)) },
      ...(numbers.isCapped ? [{ text: text("capped") }] : []),
    ],
    // The statistics leave out the index by which a collection is clustered.
    tabs: valueAt(definition, "options", "clusteredIndex") ? {} : { indexes: { count: numbers.indexes } },
  };
}

async function readDefinition(
  queries: Queries,
  address: Address,
  name: CollectionName,
  signal: AbortSignal,
): Promise<TabContent> {
  const known = await queries.collection(name, signal);
  if (!known) throw noCollection(name);
  const content = laidOut(documentIn(valueAt(known, "options")) ?? encodeDocument({}))
    .toString()
    .trimEnd();
  const note =
    content === "{}" ? text("It has no validator and no other option.") : text("As createCollection takes them.");
  return { documents: [{ address, title: text("Options"), note, content }] };
}
