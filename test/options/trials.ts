// For each option, a value that must change the result on the data of `world.ts`.
import { isRecord } from "../../src/core/collections/is-record";
import type { OperationName, Results } from "../../src/observer/operations/operations";

export type Options = Readonly<Record<string, unknown>>;

/** What a call has given, without what changes by itself, such as ages. */
export interface Outcome {
  readonly items: readonly unknown[];
  /** hints, warnings and the reasons for a partial result */
  readonly notices: readonly string[];
  readonly isComplete: boolean;
  readonly cursor?: string;
  readonly error?: string;
}

export interface Trial {
  readonly value: unknown;
  /** the options of both calls */
  readonly beside?: Options;
  /** Whether the result without the option already is what the option asks for. */
  isMet?(plain: Outcome, path: string): boolean;
}

/** For an option whose effect needs a story, which that test file tells. It does not depend on the address. */
export interface ProvedElsewhere {
  readonly provedIn: string;
}

/** Stands for the cursor of a first page with one item. */
export const NEXT_PAGE = Symbol("next page");

const isEmpty = ({ items }: Outcome): boolean => items.length === 0;
const isSingle = ({ items }: Outcome): boolean => items.length <= 1;
const narrow = (value: unknown, beside?: Options): Trial => ({ value, beside, isMet: isEmpty });

const limit: Trial = { value: 1, isMet: isSingle };
const cursor: Trial = { value: NEXT_PAGE, isMet: isEmpty };
const allowTrace: Trial = {
  value: true,
  beside: { allowTrace: false, text: "PAID" },
  isMet: ({ notices }) => !notices.join().includes("allowTrace"),
};
const NO_MATCH = "no such thing";

const CONDITIONS = {
  text: [narrow(NO_MATCH)],
  matchCase: [narrow(true, { text: "pAiD" }), narrow(true)],
  where: [narrow([{ field: "value.status", equals: NO_MATCH }])],
  key: [narrow(NO_MATCH)],
  expression: [narrow("value.total > 1000")],
  timeZone: [
    narrow("Asia/Shanghai", { expression: "value.placed = 2020-01-01T12:00:00", timeZone: "UTC" }),
    narrow("Asia/Shanghai"),
    { value: "Mars/Olympus", beside: { text: "order" } },
  ],
  from: [
    narrow(Date.UTC(2100, 0)),
    narrow({ offset: 1_000 }),
    narrow({ group: NO_MATCH }),
    narrow(Date.UTC(2100, 0), { entries: true }),
  ],
  to: [narrow(Date.UTC(2000, 0)), narrow({ offset: 0 }), narrow(Date.UTC(2000, 0), { entries: true })],
  allowTrace: [allowTrace],
  // No profile has a Spark, so each place must refuse. test/spark/ has the results.
  engine: [{ value: "spark" }],
};

const { engine: _engine, ...LOCAL_CONDITIONS } = CONDITIONS;

export const TRIALS: Readonly<Record<OperationName, Readonly<Record<string, readonly Trial[] | ProvedElsewhere>>>> = {
  profiles: {},
  describe: {},
  health: {},
  list: {
    filter: [narrow(NO_MATCH)],
    limit: [limit],
    cursor: [cursor],
    resume: { provedIn: "test/observer/operations/finish-scan.test.ts" },
    refresh: { provedIn: "test/systems/redis/levels.servers.ts" },
  },
  read: { offset: [narrow(2)], length: [narrow(2)] },
  decode: {
    as: [{ value: "hex", isMet: ({ items }) => !items[0] }],
    columns: [narrow(["status"]), narrow([NO_MATCH])],
    limit: [{ value: 1 }],
    cursor: [narrow("1")],
  },
  search: {
    ...CONDITIONS,
    entries: [{ value: true, isMet: ({ items }) => items.every((hit) => isRecord(hit) && hit.row) }],
    as: [narrow("hex", { values: true })],
    order: [
      { value: "oldest", isMet: isSingle },
      { value: "oldest", beside: { entries: true }, isMet: isSingle },
    ],
    values: [narrow(true)],
    wait: { provedIn: "test/cli/wait.servers.ts" },
    query: [narrow(`{ status: "${NO_MATCH}" }`)],
    limit: [limit],
    cursor: [cursor],
  },
  count: {
    ...CONDITIONS,
    as: [narrow("hex", { by: ["value"] })],
    // The items of a data file are its rows in any case.
    entries: [{ value: true, beside: { by: ["value.status"] }, isMet: (_, path) => /^(file:|hdfs)/.test(path) }],
    by: [narrow(["value.status"])],
    measure: [narrow("value.total")],
    minCount: [narrow(1_000_000)],
    limit: [{ ...limit, beside: { by: ["value.total"] } }],
  },
  fields: {
    ...LOCAL_CONDITIONS,
    types: { provedIn: "test/observer/fields.servers.ts" },
    as: [narrow("hex")],
    // The items of a data file are its rows in any case, and those of one list or stream its entries.
    entries: [{ value: true, beside: { entries: false }, isMet: (_, path) => /^(file:|hdfs)/.test(path) }],
  },
  lag: {
    groups: [{ value: [NO_MATCH] }],
    since: { provedIn: "test/cli/cli.servers.ts" },
    wait: { provedIn: "test/cli/wait.servers.ts" },
    pending: { provedIn: "test/cli/wait.servers.ts" },
    limit: { provedIn: "test/cli/wait.servers.ts" },
  },
  jobs: { queue: [{ value: NO_MATCH }], state: [narrow("delayed")], limit: [limit], cursor: [cursor] },
  locks: { patterns: [{ value: ["no-such-*"] }, { value: ["no-such-lock"] }] },
  mark: { allowTrace: { provedIn: "test/observer/allow-trace.servers.ts" } },
  changes: {
    id: [{ value: NO_MATCH }],
    limit: [limit],
    cursor: [cursor],
    within: [narrow("cluster://all/redis/2/one"), narrow("cluster://all/redis/3")],
    brief: [narrow(true)],
    ended: { provedIn: "test/systems/kafka/changes/changes.servers.ts" },
  },
  compare: Object.fromEntries(
    ["other", "expression", "timeZone", "from", "to", "allowTrace", "limit"].map((option) => [
      option,
      { provedIn: "test/cli/compare.servers.ts" },
    ]),
  ),
};

/** The part of each result that its options select. */
export const LIST_ITEMS: { readonly [Name in OperationName]: (result: Results<string>[Name]) => readonly unknown[] } = {
  profiles: ({ profiles }) => profiles,
  describe: ({ facts }) => facts,
  health: ({ state }) => [state],
  list: ({ nodes }) => nodes.map(({ uri }) => uri),
  read: ({ bytes }) => [...bytes],
  decode: ({ rows, value }) => rows ?? [value],
  search: ({ hits }) => hits.map(({ uri, row, entry, value }) => ({ uri, row, entry, value })),
  count: ({ groups }) => groups.filter(({ count }) => count > 0),
  fields: ({ fields, total }) => (total ? [total, ...fields] : []),
  lag: ({ groups, jobQueues }) => [...groups, ...jobQueues].map(({ group }) => group),
  jobs: ({ jobs }) => jobs.map(({ id }) => id),
  locks: ({ locks }) => locks.map(({ name }) => name),
  mark: ({ coverage }) => Array.from({ length: coverage.read }),
  changes: ({ changes }) => changes.map(({ uri, before }) => ({ uri, before })),
  compare: ({ differences }) => differences,
};
