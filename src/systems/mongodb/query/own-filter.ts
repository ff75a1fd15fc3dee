// A document such as `{ filter: { a: 1 } }` is usually pasted from a log or from Compass. But it is an ordinary filter
// in a collection that has such fields, so the server is asked before it is refused or run as a command.
import { Failure, orUnknown } from "../../../core/failure";
import { text } from "../../../core/text";
import { readElements } from "../bson/elements";
import { encodeDocument } from "../bson/write";
import { holdsQuery } from "./logged-command";
import { type Collection, SAMPLE_TIME_MS } from "./narrow";

type QueryTarget = Pick<Collection, "queries" | "name">;

/** Whether a document is a filter for this collection, and does not just contain one. */
export async function isOwnFilter(
  { queries, name }: QueryTarget,
  document: Buffer,
  signal: AbortSignal,
): Promise<boolean> {
  if (!holdsQuery(document)) return true;
  const fields = readElements(document).map((field) => `${field.name}`);
  if (fields.some((field) => /^\$(?:db|truncated)$/.test(field))) return false;
  const filter = encodeDocument({
    $and: fields.flatMap((field) => (field.startsWith("$") ? [] : [{ [field]: { $exists: true } }])),
  });
  const query = { filter, projection: { _id: 1 }, limit: 1, maxTimeMS: Math.min(SAMPLE_TIME_MS, queries.time()) };
  return Boolean((await queries.find(name, query, signal).catch(orUnknown))?.documents.length);
}

/** The check for the tree's filter, which cannot run a command. */
export async function assertOwnFilter(target: QueryTarget, document: Buffer, signal: AbortSignal): Promise<void> {
  if (await isOwnFilter(target, document, signal)) return;
  throw new Failure({
    code: "invalid",
    what: text("This document seems to contain a filter, and not to be one."),
    fix: text("Paste only the inner filter. If your documents have these fields, write {0}.", "{ $and: [{ … }] }"),
  });
}
