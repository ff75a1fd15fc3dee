// The tools that a client lists. Some clients send the whole list in every conversation, so each word here has a price.
import type * as v from "valibot";
import { OPERATIONS, type OperationName } from "../observer/operations/operations";
import { SYSTEM_TITLES } from "../systems/index";

export type ToolName = Exclude<OperationName, "profiles" | "decode" | "describe">;

type JsonSchema = { [keyword: string]: string | string[] | JsonSchema | JsonSchema[] };

export interface ToolDefinition {
  name: ToolName;
  description: string;
  inputSchema: { type: "object"; properties: Record<string, JsonSchema> };
  annotations: { readOnlyHint: true };
}

/** What the server is for. Other clients show a model only this and the names of the tools, until it asks for more. */
export const INSTRUCTIONS =
  `Read-only access to the user's ${SYSTEM_TITLES}: ` +
  "topics, keys, files, documents, consumer lag, job queues, locks and cluster health. Start with list. " +
  "An answer has 20 rows unless you pass limit. " +
  "To see what a program writes, and its likely bugs: call mark, run the program, then call changes.";

const DESCRIPTIONS: Readonly<Record<ToolName, string>> = {
  list:
    `Start here. Without address: the connections to ${SYSTEM_TITLES}. ` +
    "With one (cluster://profile/connection/…): its topics, keys, files or records. filter: text or glob.",
  read: "The decoded value of a key, record or document, or the rows of a data file, with facts such as size and TTL.",
  search:
    "Finds records, keys, files and documents by content, below an address or in a whole cluster://profile. " +
    'expression: value.total > 100 and key = "a". from, to: 10m, an ISO time, offset:N or group:NAME. ' +
    "key: exact, or a glob in Redis. A key, path or topic in address may be a glob. wait (30s): until the first match. " +
    "entries: the items are the entries of a Redis stream or collection, or a file's rows. values: add whole items. " +
    "allowTrace: also read values where that resets their idle time.",
  count:
    'Counts the matches of search, grouped by fields: by ["value.status"]. measure: a field for sum and mean. ' +
    "minCount 2 finds duplicates. Redis keys also have key.prefix, key.type, key.ttl, key.expires and key.size (bytes).",
  fields: "The fields of all matches of search, not of a sample: types, frequency, range, top values, and oddities.",
  lag:
    "Lag and verdict of the consumer groups, queues and job queues of a connection, worst first. " +
    "since (1h, max 1d): adds past lag, outages and restarts. wait (30s): until caught up. " +
    "pending: list unacknowledged stream entries.",
  jobs: "The jobs of a Redis job queue from lag (Celery, BullMQ, Sidekiq…): task, arguments, error. Failed ones first.",
  locks: "Distributed locks of a connection, with state, holder and waiters, worst first. patterns: globs of names.",
  health: "Whether the cluster of a connection is available, how many failures it tolerates, and findings.",
  mark: "Records the state of an address or a whole cluster://profile. Call it, run the program, then call changes.",
  changes:
    "What was added, changed or deleted since a mark (its id, or the marked address), likely bugs, and how it differs from the previous mark's run. " +
    "within: only below this address. brief: only the differing fields of values. ended: the program has exited.",
  compare:
    "Only the differences between address (A) and other (B), largest first: settings and fields of two topics, " +
    "tables or streams, keys of two prefixes, topics of two Kafka connections, or two values. Says if a masked value differs.",
};

/** Options whose derived schema would be long. The operation validates their members. */
const SHORT_SCHEMAS: Readonly<Record<string, JsonSchema>> = {
  from: { type: "string" },
  to: { type: "string" },
  since: { type: "string" },
  key: { type: "string" },
  other: { type: "string" },
  where: { type: "array", items: { type: "object", description: "{field, equals} or {field, contains}" } },
};

export const isToolName = (name: string): name is ToolName => Object.hasOwn(DESCRIPTIONS, name);

/** The operation whose options a tool takes. */
export const toolOperation = (name: ToolName): OperationName => (name === "read" ? "decode" : name);

/** Nothing is `required`, because a cursor alone continues any call. */
export const TOOLS: readonly ToolDefinition[] = Object.keys(DESCRIPTIONS)
  .filter(isToolName)
  .map((name) => {
    // Agents cannot choose a format or send a query, since either could show masked fields.
    // Nor can they start a job on Spark, whose cluster others share.
    const { as: _format, query: _query, engine: _engine, ...input } = OPERATIONS[toolOperation(name)].input;
    const options = Object.entries(input).map(([option, schema]) => [
      option,
      SHORT_SCHEMAS[option] ?? toJsonSchema(schema),
    ]);
    const paging = name === "mark" ? {} : { limit: { type: "integer" } };
    const properties = {
      address: { type: "string" },
      ...Object.fromEntries(options),
      ...paging,
      cursor: { type: "string" },
    };
    return {
      name,
      description: DESCRIPTIONS[name],
      inputSchema: { type: "object", properties },
      annotations: { readOnlyHint: true },
    };
  });

function toJsonSchema(schema: v.GenericSchema): JsonSchema {
  if ("wrapped" in schema) return toJsonSchema(schema.wrapped as v.GenericSchema);
  if ("item" in schema) return { type: "array", items: toJsonSchema(schema.item as v.GenericSchema) };
  if (schema.type === "picklist" && "options" in schema) return { type: "string", enum: schema.options as string[] };
  return { type: schema.type === "number" ? "integer" : schema.type };
}
