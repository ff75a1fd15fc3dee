import { TIME_EXAMPLES } from "../core/input/time-examples";
import type { OperationName } from "../observer/operations/operations";

/** A shell needs quotes around the examples that have a space. */
const TIMES = TIME_EXAMPLES.replace(/[^, ]+ [^,]+/g, '"$&"');

export interface Command {
  /** the operations whose inputs are its flags */
  readonly operations: readonly OperationName[];
  readonly operands: string;
  readonly summary: string;
  /** The description of each flag, by its name and value. A test compares the names with the operations' inputs. */
  readonly flags: Readonly<Record<string, string>>;
  readonly examples: readonly string[];
  /** Paragraphs that follow the examples. */
  readonly notes?: readonly string[];
}

const CONNECTION = {
  "profiles FILE": "the list of profiles, or a settings.json that has it",
  "system NAME": "the system of a connection string that fits several",
  "timeout DURATION": "for each call to a server; default 10s",
  "allow-relay": "reach an unpublished port through the container's own bash or nc",
};

const COMMON = {
  json: "print the API's result, with exact numbers",
  jsonl: "print one row for each line",
  ...CONNECTION,
};

const TRACE = { "allow-trace": "read values even where that resets their idle time" };
const FORMAT = { "as FORMAT": "as in a decoding rule, such as 'gzip > csv(header=1)'" };
const CURSOR = { "cursor CURSOR": "continue at the cursor of an earlier result" };
const SAMPLE = { "for DURATION": "sample first, for verdicts that need history" };
const ignore = (example: string) => ({ "ignore RULE[:SUBJECT]": `accept findings, such as '${example}'` });
const limit = (rows: string, fallback: number) => ({
  "limit N|all": `max ${rows}; default ${fallback}, and all with --jsonl`,
});

const CONDITIONS = {
  "text TEXT": "find this in names, keys, values and headers",
  "match-case": "compare text case-sensitively",
  "where FIELD=VALUE": "the field equals the value; FIELD~TEXT: it contains the text",
  "key KEY": "the exact key; in Redis and Memcached also a pattern",
  "expression EXPR": "such as 'value.total > 100 and not headers.test'",
  "from POSITION": `${TIMES}, offset:1042, group:NAME`,
  "to POSITION": "the end of the range, exclusive",
  "time-zone ZONE": "of times without an offset; default: this machine's",
  ...TRACE,
};

const QUERY = {
  ...CONDITIONS,
  entries: "the items are the entries of collections, or the rows of files",
  ...FORMAT,
  "engine spark": "run on the Spark of an HDFS connection; for a URL, on that in SPARK_REMOTE",
};

const KEY_FIELDS = `Keys in Redis and Memcached have fields that need no value, and so no --allow-trace: key.prefix, key.type,
key.ttl (seconds, or null), key.expires (true or false), and in Redis key.size (bytes of memory).`;

const TABLE = {
  list: {
    operations: ["list"],
    operands: "[ADDRESS]",
    summary: "List what is below an address, or the connections of --profiles",
    flags: {
      "filter TEXT": "a part of the name, or a pattern with * and ?",
      resume: "continue a scan that has paused in a very large keyspace",
      ...limit("rows", 500),
      ...CURSOR,
      ...COMMON,
    },
    examples: [
      "list redis://localhost/0",
      "list kafka://localhost:9092/topics --filter 'order*'",
      "list --profiles .vscode/settings.json",
    ],
  },
  read: {
    operations: ["decode", "read"],
    operands: "ADDRESS",
    summary: "Print a decoded value, or the rows of data files",
    flags: {
      ...FORMAT,
      "columns A,B": "only these columns",
      ...limit("rows, entries or records", 500),
      ...CURSOR,
      raw: "print all bytes, without decoding",
      "offset N": "with --raw: the first byte",
      "length N": "with --raw: max bytes",
      ...COMMON,
    },
    examples: [
      "read redis://localhost/0/cart:7",
      "read orders.parquet --columns id,total --jsonl",
      "read webhdfs://localhost:9870/logs/app.gz --raw > app.gz",
    ],
  },
  search: {
    operations: ["search"],
    operands: "ADDRESS",
    summary: "Find records, keys, documents and files",
    flags: {
      ...QUERY,
      "query TEXT": "a MongoDB filter, find or pipeline, or one CQL SELECT; implies --values",
      values: "add the whole decoded item to each hit",
      "wait DURATION": "end at the first match, old or new; exit with 4 if none comes in this time",
      follow: "print new matches as they come, until Ctrl-C or --limit",
      "order newest|oldest": "of records and stream entries; default newest",
      ...limit("hits", 100),
      ...CURSOR,
      ...COMMON,
    },
    examples: [
      "search cluster://local/kafka/topics/orders --text C-2281 --profiles profiles.json",
      "search kafka://localhost:9092/orders --where value.status=FAILED --from 1h --values --jsonl",
      "search kafka://localhost:9092/orders --key O-1042 --wait 30s",
      "search 'kafka://localhost:9092/ship*' --text refund --follow",
      "search mongodb://localhost/shop/orders --query '{ total: { $gt: 100 } }'",
    ],
    notes: [KEY_FIELDS],
  },
  count: {
    operations: ["count"],
    operands: "ADDRESS",
    summary: "Count items by the values of their fields",
    flags: {
      "by FIELD,FIELD": "the fields whose values make a group",
      "measure FIELD": "add the sum, min, max and mean of this field",
      "min-count N": "only groups of at least N; 2 finds duplicates",
      ...QUERY,
      ...limit("groups", 1000),
      ...COMMON,
    },
    examples: [
      "count orders.parquet --by value.status --expression 'value.total > 100' --json",
      "count kafka://localhost:9092/orders --by key --min-count 2",
      "count redis://localhost/0/events --entries --by value.status --allow-trace",
      "count redis://localhost/0 --by key.prefix,key.expires --measure key.size",
    ],
    notes: [KEY_FIELDS],
  },
  fields: {
    operations: ["fields"],
    operands: "ADDRESS",
    summary: "List the fields of all items, with their types, values and oddities",
    flags: {
      "types LANGUAGE": "print the values' type instead: json-schema, typescript, python, java or go",
      ...CONDITIONS,
      entries: QUERY.entries,
      ...FORMAT,
      ...COMMON,
    },
    examples: [
      "fields kafka://localhost:9092/orders --types typescript",
      "fields kafka://localhost:9092/orders --from 1d",
      "fields redis://localhost/0/user:/ --allow-trace",
      "fields orders.parquet --expression 'total > 100' --json",
    ],
  },
  lag: {
    operations: ["lag"],
    operands: "ADDRESS",
    summary: "Show the lag and verdict of consumer groups, queues and job queues",
    flags: {
      "groups A,B": "only these groups or queues",
      "since TIME": `add the past lag and what happened: ${TIMES}`,
      ...SAMPLE,
      "wait DURATION": "end once the groups have caught up; exit with 4 if they have not in this time",
      pending: "list the pending entries of Redis streams, with their values",
      "limit N|all": "max groups, and pending entries of each; default all, and 20",
      check: "exit with 4 if a verdict is bad",
      strict: "has no effect, since --check covers everything",
      ...ignore("lag-stopped:nightly-*"),
      ...COMMON,
    },
    examples: [
      "lag kafka://localhost:9092",
      "lag kafka://localhost:9092 --since 1h",
      "lag kafka://localhost:9092 --groups billing --for 30s --check",
      "lag kafka://localhost:9092 --groups billing --wait 30s",
      "lag redis://localhost/0/events --pending",
      "lag redis://localhost --check",
    ],
  },
  jobs: {
    operations: ["jobs"],
    operands: "ADDRESS",
    summary: "List the jobs of a job queue, with arguments and errors",
    flags: {
      "queue NAME": "its name or ID, if the address has several",
      "state STATE": "waiting, active, delayed, blocked, retrying, failed or finished",
      ...limit("jobs", 100),
      ...CURSOR,
      ...COMMON,
    },
    examples: [
      "jobs redis://localhost --queue invoices",
      "jobs redis://localhost --queue invoices --state failed --jsonl",
    ],
  },
  locks: {
    operations: ["locks"],
    operands: "ADDRESS [-- COMMAND]",
    summary: "Show locks and their holders, or record every hold",
    flags: {
      "patterns A,B": "globs of the names to scan for",
      record: "record Redis' locks while the command runs, or with --for; slows the server",
      "for DURATION": "sample or record for this long; with a command, its time limit",
      check: "exit with 4 if a lock is in a bad state, or the recording has a finding",
      strict: "has no effect, since --check covers everything",
      ...ignore("lock-leaked:leader"),
      ...COMMON,
    },
    examples: [
      "locks redis://localhost --check",
      "locks redis://localhost/2 --patterns 'job:*' --for 30s",
      "locks redis://localhost --record --check -- npm test",
      "locks redis://localhost --record --for 30s",
    ],
  },
  health: {
    operations: ["health"],
    operands: "ADDRESS",
    summary: "Show whether a cluster works, and how many nodes may still fail",
    flags: { check: "exit with 4 if it is degraded, unavailable or has a warning", ...ignore("evictions"), ...COMMON },
    examples: ["health kafka://localhost:9092", "health cluster://staging/redis --profiles profiles.json --check"],
  },
  changes: {
    operations: ["changes", "mark"],
    operands: "ADDRESS -- COMMAND",
    summary: "Run a command, and show what has changed meanwhile",
    flags: {
      ...TRACE,
      "limit N|all": "max changes; by default, text is abridged above 100, --json has 500, and --jsonl all",
      brief: "of a changed value, only the fields that differ",
      check: "cover all changes, and exit with 4 if there is a finding",
      strict: "has no effect, since --check covers everything",
      "baseline FILE": "compare the run with this file; with --check, a difference gives 4",
      "update-baseline[=merge]": "save the run in that file; merge: so that earlier runs pass too",
      "for DURATION": "with --update-baseline: also allow what is written for this long after the command",
      ...ignore("no-expiry:cart:*"),
      ...COMMON,
    },
    examples: [
      "changes cluster://local --profiles profiles.json --allow-trace --check -- npm test",
      "changes redis://localhost/0 --allow-trace --limit all -- node checkout.js",
      "changes redis://localhost/2 --allow-trace --baseline checkout.baseline.yaml --update-baseline -- npm test",
    ],
  },
  compare: {
    operations: ["compare"],
    operands: "A B",
    summary: "List how two topics, tables, prefixes, connections or items differ",
    flags: {
      check: "exit with 4 if there is a difference",
      "expression EXPR": "only the records or rows that match, such as 'value.total > 100'",
      "from POSITION": `of topics and streams: ${CONDITIONS["from POSITION"]}`,
      "to POSITION": CONDITIONS["to POSITION"],
      "time-zone ZONE": CONDITIONS["time-zone ZONE"],
      ...TRACE,
      "limit N|all": "max differences; default 500, and all with --jsonl",
      ...COMMON,
    },
    examples: [
      "compare kafka://staging:9092/orders kafka://localhost:9092/orders --from 1h",
      "compare orders/dt=2026-03-03 orders/dt=2026-03-04 --check",
      "compare 'redis://localhost/3/driver:*' 'redis://localhost/4/driver:*' --allow-trace",
      "compare cluster://staging/kafka cluster://prod/kafka --profiles profiles.json --check",
    ],
  },
  export: {
    operations: ["search"],
    operands: "ADDRESS",
    summary: "Print keys, records or documents without loss, for import",
    flags: {
      ...CONDITIONS,
      "from POSITION": `only for Kafka: ${CONDITIONS["from POSITION"]}`,
      ...CONNECTION,
    },
    examples: [
      "export redis://localhost/0/cart:/ --allow-trace > carts.jsonl",
      "export kafka://localhost:9092/orders --where value.status=FAILED --from 1h > failed.jsonl",
    ],
  },
  import: {
    operations: [],
    operands: "ADDRESS FILE|-",
    summary: "Write an export, or a file of another tool, to a profile that allows edits",
    flags: {
      yes: "write; without it, only print the plan",
      "as FORMAT": "commands or export (Redis); lines, json, values, kcat or records; documents or export",
      replace: "replace existing keys and documents instead of skipping them",
      "new-timestamps": "give records the time of the import",
      "allow-expiry": "write even if the topic's retention then deletes records at once",
      "allow-evictions": "write even if a full Redis evicts other keys for it",
      "resume-at POSITION": "continue where the report of a stopped import says",
      "profiles FILE": CONNECTION["profiles FILE"],
      "timeout DURATION": CONNECTION["timeout DURATION"],
      "allow-relay": CONNECTION["allow-relay"],
    },
    examples: [
      "import cluster://dev/redis/0 carts.jsonl --profiles profiles.json --yes",
      "import cluster://dev/kafka/topics/orders failed.jsonl --profiles profiles.json",
      "import cluster://dev/kafka/topics/orders - --as values --profiles profiles.json --yes",
    ],
  },
  mcp: {
    operations: [],
    operands: "",
    summary: "Serve tools to a coding agent over stdio",
    flags: {
      "profiles FILE": "connect with these profiles, instead of through the editor",
      "allow-relay": CONNECTION["allow-relay"],
    },
    examples: ["mcp", "mcp --profiles profiles.json"],
    notes: [
      "Without --profiles, calls go to the open editor: run “Allow Agents…” there.",
      `Agents read only profiles that have "agents". It is true, or names more fields to mask. In profiles.json:
  [{ "name": "local", "agents": { "mask": ["email"] }, "connections": [
    { "system": "redis", "url": "redis://localhost:6379/0" },
    { "system": "kafka", "brokers": ["localhost:9092"] }
  ] }]
A login is "user": "app", "password": "\${env:NAME}". To check the file:
  cluster-observer list --profiles profiles.json`,
      `Then tell your client. In .mcp.json for Claude Code, or .cursor/mcp.json (in .vscode/mcp.json, the key is "servers"):
  { "mcpServers": { "cluster-observer": {
    "command": "npx", "args": ["--no", "cluster-observer", "mcp", "--profiles", "profiles.json"]
  } } }`,
    ],
  },
} as const satisfies Record<string, Command>;

export type CommandName = keyof typeof TABLE;

export const COMMANDS: Readonly<Record<CommandName, Command>> = TABLE;

export const isCommand = (name: string): name is CommandName => Object.hasOwn(COMMANDS, name);
