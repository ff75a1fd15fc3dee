// Documents that hold a query: commands, and entries of logs and of the profiler. Each is also a valid filter, which
// would match nothing. They are recognized only outside a call, so `find({ … })` always has a filter.
import { text } from "../../../core/text";
import { documentIn, readElements, TYPE, textIn, valueAt } from "../bson/elements";
import type { CollectionName } from "../client/queries";
import { buildStatement, firstName, isOption, READS, type Statement, withOptionFields } from "./build-statement";
import { checkMethod, checkName, invalid, ONLY_FILTER, refuseDistinct } from "./refusals";

/** Commands, with the field that selects their documents. */
const COMMANDS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    find: "filter",
    aggregate: "pipeline",
    count: "query",
    distinct: "query",
    findAndModify: "query",
    update: "updates",
    delete: "deletes",
  }),
);

/** The fields that drivers and mongos add to a command. */
const ENVELOPE =
  /^(?:\$\w+|lsid|txnNumber|autocommit|startTransaction|writeConcern|api[A-Z]\w+|(?:shard|database)Version|clientOperationKey|maxTimeMSOpOnly|mayBypassWriteBlocking)$/;

/** The document in a field, unless it is a condition on that field, such as `{ $exists: true }`. */
function findInner(document: Buffer, name: string): Buffer | undefined {
  const value = valueAt(document, name);
  const isCondition = /^\$(?!(?:and|n?or|expr|text|truncated)$)/.test(firstName(value));
  return isCondition ? undefined : documentIn(value);
}

/** The command of an entry of mongod's log, of the profiler or of `currentOp`. */
function findLogged(document: Buffer): { readonly command: Buffer; readonly namespace: string } | undefined {
  const entry = findInner(document, "attr") ?? document;
  const command = findInner(entry, "originatingCommand") ?? findInner(entry, "command");
  const namespace = textIn(valueAt(entry, "ns"));
  return command && namespace ? { command, namespace } : undefined;
}

function isCommand(document: Buffer, collection?: Uint8Array): boolean {
  if (valueAt(document, "$truncated") || (valueAt(document, "$db") && !valueAt(document, "$ref"))) return true;
  const [first] = readElements(document);
  const selector = COMMANDS.get(`${first?.name}`);
  if (!selector || first?.type !== TYPE.string) return false;
  // Event stores have a field named `aggregate`, so only `find` is a command by the collection's name alone.
  return (
    findInner(document, selector) !== undefined ||
    (selector === "filter" && !!collection && Buffer.from(textIn(first)).equals(collection))
  );
}

/** Whether a document has a filter in one of its fields, in a form that does not say exactly what ran. */
function wrapsFilter(document: Buffer): boolean {
  // A driver's log has the command as a string, from which pymongo leaves out null values.
  if (valueAt(document, "commandName") && textIn(valueAt(document, "command")).startsWith("{")) return true;
  // The server logs each part of an update or a delete like this.
  if (findInner(document, "q") && (valueAt(document, "u") || valueAt(document, "limit"))) return true;
  // Compass copies a query like this.
  return (
    findInner(document, "filter") !== undefined &&
    readElements(document).filter((field) => !isOption(field)).length === 1
  );
}

export const holdsQuery = (document: Buffer): boolean =>
  findLogged(document) !== undefined || isCommand(document) || wrapsFilter(document);

/** Undefined if the document is an ordinary filter. Throws a `Failure` if it holds a query that cannot be run exactly. */
export function readLoggedCommand(document: Buffer, name: CollectionName): Statement | undefined {
  const logged = findLogged(document);
  if (logged && valueAt(document, "truncated")) throw refuseTruncated();
  if (wrapsFilter(logged?.command ?? document))
    throw invalid(
      text("This document seems to contain a filter, and not to be one."),
      text("Paste only the inner filter. If your documents have these fields, write {0}.", "find({ … })"),
    );
  if (!logged) return isCommand(document, name.collection) ? readCommand(document, name) : undefined;
  checkName(logged.namespace.split(".", 1).join(), name.db);
  return readCommand(logged.command, name);
}

export function readCommand(command: Buffer, name: CollectionName): Statement {
  if (valueAt(command, "$truncated")) throw refuseTruncated();
  const [first, ...fields] = readElements(command);
  const method = `${first?.name ?? "{}"}`;
  const selector = COMMANDS.get(method);
  if (!selector) throw invalid(text("{0} cannot be used here.", method), ONLY_FILTER);
  if (method === "distinct") throw refuseDistinct(textIn(valueAt(command, "key")));
  checkMethod(method, READS);
  checkName(textIn(first), name.collection);
  const db = valueAt(command, "$db");
  if (db) checkName(textIn(db), name.db);
  const selecting = fields.filter((field) => `${field.name}` === selector);
  const options = fields.filter((field) => !selecting.includes(field) && !ENVELOPE.test(`${field.name}`));
  return withOptionFields(buildStatement(method, selecting), options);
}

const refuseTruncated = () =>
  invalid(
    text("The server has logged only a part of this command, which would find other documents."),
    text("Take the whole query from the program that sent it."),
  );
