// What the server says about its indexes, and about how it would run a query.
import { shown } from "../../../core/bytes";
import { plural, type Text, text } from "../../../core/text";
import { documentIn, isTrue, numberIn, readElements, textIn, valueAt } from "../bson/elements";
import { jsonOfValue } from "../bson/json";
import { type Fields, stringValue } from "../bson/write";
import type { CollectionName, Queries } from "../client/queries";

export interface FullIndex {
  readonly name: string;
  readonly fields: readonly string[];
}

/** The indexes that have every document in the order of their fields. Empty if the server does not tell. */
export async function listFullIndexes(
  queries: Queries,
  name: CollectionName,
  signal: AbortSignal,
): Promise<readonly FullIndex[]> {
  return (await queries.knownIndexes(name, signal)).flatMap((index) => {
    const key = documentIn(valueAt(index, "key"));
    const fields = key ? readElements(key) : [];
    const isPartial =
      ["sparse", "hidden"].some((flag) => isTrue(valueAt(index, flag))) || valueAt(index, "partialFilterExpression");
    if (isPartial || fields.some((field) => numberIn(field) === undefined)) return [];
    return { name: textIn(valueAt(index, "name")), fields: fields.map((field) => field.name.toString()) };
  });
}

/** The stages of the chosen plan, on all shards. The query is not run. Empty if the server does not tell. */
async function explain(
  queries: Queries,
  db: Uint8Array,
  command: Fields,
  signal: AbortSignal,
): Promise<readonly Buffer[]> {
  const request = { explain: command, verbosity: "queryPlanner", maxTimeMS: queries.time() };
  const response = await queries.askOptional(db, request, signal);
  const stages: Buffer[] = [];
  const queue = response ? [{ document: response, isInPlan: false }] : [];
  for (const { document, isInPlan } of queue) {
    if (isInPlan && valueAt(document, "stage")) stages.push(document);
    for (const element of readElements(document)) {
      const [inner, name] = [documentIn(element), element.name.toString()];
      if (inner && !NOT_IN_PLAN.has(name))
        queue.push({ document: inner, isInPlan: isInPlan || name === "winningPlan" });
    }
  }
  return stages;
}

const NOT_IN_PLAN: ReadonlySet<string> = new Set(["rejectedPlans", "filter", "parsedQuery", "command"]);

/** False only if an index proves that no document has a list in its fields. */
export async function mayHaveLists(
  queries: Queries,
  { db, collection }: CollectionName,
  index: FullIndex,
  signal: AbortSignal,
): Promise<boolean> {
  const stages = await explain(queries, db, { find: stringValue(collection), hint: index.name }, signal);
  const flags = stages.flatMap((stage) => valueAt(stage, "isMultiKey") ?? []);
  return flags.length === 0 || flags.some(isTrue);
}

/** Says whether a query uses an index. */
export async function describePlan(
  queries: Queries,
  db: Uint8Array,
  command: Fields,
  signal: AbortSignal,
): Promise<Text> {
  const stages = await explain(queries, db, command, signal);
  if (!stages.length) return text("Index use unknown");
  // A `$lookup` names the index of the other collection.
  const scans = stages.filter((stage) => /SCAN|IDHACK|GEO_NEAR/.test(textIn(valueAt(stage, "stage"))));
  const indexed = scans.filter((stage) => textIn(valueAt(stage, "stage")) !== "COLLSCAN");
  const names = [...new Set(indexed.map((stage) => shown(textIn(valueAt(stage, "indexName")) || "_id_")))];
  if (!names.length) return text("No index used");
  const list = names.join(", ");
  if (indexed.length < scans.length) return text("Index {0} used, and a collection scan", list);
  if (indexed.every(isUnbounded)) return text("Index {0} used only for the order", list);
  return plural(names.length, "Index {1} used", "{0} indexes used: {1}", list);
}

function isUnbounded(stage: Buffer): boolean {
  const bounds = documentIn(valueAt(stage, "indexBounds"));
  const fields = bounds ? readElements(bounds) : [];
  return fields.length > 0 && fields.every((field) => /^\["\[M..Key, M..Key\]"\]$/.test(jsonOfValue(field)));
}
