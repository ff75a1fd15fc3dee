import * as v from "valibot";
import type {
  ApiChanges,
  ApiComparison,
  ApiContent,
  ApiCount,
  ApiDecoded,
  ApiFields,
  ApiHealth,
  ApiJobs,
  ApiLag,
  ApiLocks,
  ApiMark,
  ApiPage,
  ApiSearch,
} from "../../api";
import { JOB_STATES } from "../../core/contract/job-queues";
import { text } from "../../core/text";
import { type Description, describe, list, read } from "./browse";
import type { Call } from "./call";
import { COMPARE_INPUT } from "./compare-input";
import { addHints } from "./completeness";
import { apiHealth } from "./health";
import { flag, PAGE_SIZE, parseInput, string, strings, wholeNumber } from "./input";
import { readLag } from "./lag";
import { addPending, limitLag } from "./lag-rows";
import { withOpenRange } from "./open-range";
import { withPositions } from "./parse-position";
import { listProfiles, type ProfileList } from "./profiles";
import { COUNT_INPUT, FIELDS_INPUT, SEARCH_INPUT } from "./query-input";
import { readLocks } from "./read-locks";
import { search } from "./search";
import { WAIT } from "./wait";
import { waitForLag } from "./wait-for-lag";

/** The result of each operation; src/api.ts describes them. They are plain data, which `exactJson` writes. */
export interface Results<Link> {
  readonly profiles: ProfileList<Link>;
  readonly list: ApiPage<Link>;
  readonly read: ApiContent;
  readonly decode: ApiDecoded;
  readonly describe: Description;
  readonly health: ApiHealth<Link>;
  readonly lag: ApiLag;
  readonly jobs: ApiJobs<Link>;
  readonly locks: ApiLocks;
  readonly search: ApiSearch<Link>;
  readonly count: ApiCount;
  readonly fields: ApiFields<Link>;
  readonly mark: ApiMark;
  readonly changes: ApiChanges<Link>;
  readonly compare: ApiComparison<Link>;
}

export type OperationName = keyof Results<unknown>;

export interface Operation<Name extends OperationName> {
  /**
   * The addresses that the operation takes. "address" is a connection or anything in it, and "profile" also allows a
   * whole profile.
   */
  readonly target: "address" | "profile" | "none";
  /** The schema of each option. */
  readonly input: v.ObjectEntries;
  /** Validates the options, and runs the operation. */
  run<Link>(call: Call<Link>, options: unknown): Promise<Results<Link>[Name]>;
}

const NEXT_PAGE = "the cursor of the previous page";

/** The index of a row, or the position in a list of entries that `limit-entries.ts` writes. */
const DECODE_CURSOR = v.union(
  [
    v.pipe(v.string(), v.regex(/^after [\w-]+$/, NEXT_PAGE)),
    v.pipe(v.union([v.string(), v.number()]), v.transform(Number), wholeNumber(0)),
  ],
  NEXT_PAGE,
);

export const MARK_ID = v.string("the ID of a mark");

/** Every public operation. All of them only read. A front end is a loop over this table; see `runOperation`. */
export const OPERATIONS: { readonly [Name in OperationName]: Operation<Name> } = {
  profiles: operation("none", {}, async (call) => listProfiles(call)),
  list: operation(
    "address",
    {
      cursor: v.optional(string),
      limit: v.optional(wholeNumber(1), PAGE_SIZE),
      filter: v.optional(string),
      resume: v.optional(flag),
      refresh: v.optional(flag),
    },
    list,
  ),
  read: operation(
    "address",
    { offset: v.optional(wholeNumber(0), 0), length: v.optional(wholeNumber(0), 1024 * 1024) },
    read,
  ),
  decode: operation(
    "address",
    {
      as: v.optional(string),
      columns: v.optional(strings),
      cursor: v.optional(DECODE_CURSOR),
      // Its default is not filled in here, since a limit that is given for a single value gets a hint.
      limit: v.optional(wholeNumber(1)),
    },
    // The readers of tables are large, and only this operation and `count` need them.
    async (call, input) => (await import("./decode")).decode(call, input),
  ),
  describe: operation("address", {}, describe),
  health: operation("address", {}, async ({ observer, address, signal, frontEnd, render }) => {
    const { health } = await observer.monitors();
    const result = apiHealth(await health.readOnce(address, signal), frontEnd.toLink, render);
    return addHints(render, result, address.path.length > 0 && text("This is the health of the whole connection."));
  }),
  lag: operation(
    "address",
    {
      groups: v.optional(strings),
      since: v.optional(v.union([v.string(), v.number()], "a duration such as 1h, or a time")),
      wait: WAIT,
      pending: v.optional(flag),
      limit: v.optional(wholeNumber(1)),
    },
    async (call, { wait, pending, limit, ...input }) => {
      const read = () => readLag(call, input);
      const result = limitLag(await (wait === undefined ? read() : waitForLag(call, input.groups, wait, read)), limit);
      return pending ? addPending(call, result, limit) : result;
    },
  ),
  jobs: operation(
    "address",
    {
      queue: v.optional(string),
      state: v.optional(v.picklist(JOB_STATES, `one of ${JOB_STATES.join(", ")}`)),
      limit: v.optional(wholeNumber(1), 100),
      cursor: v.optional(string),
    },
    async (call, input) => (await import("./jobs")).listJobs(call, input),
  ),
  locks: operation("address", { patterns: v.optional(strings, []) }, readLocks),
  search: query(operation("profile", SEARCH_INPUT, search)),
  count: query(operation("profile", COUNT_INPUT, async (call, input) => (await import("./count")).count(call, input))),
  fields: query(
    operation("address", FIELDS_INPUT, async (call, input) => (await import("./fields")).listFields(call, input)),
  ),
  mark: operation("profile", { allowTrace: v.optional(flag) }, async (call, input) =>
    (await import("./changes")).mark(call, input),
  ),
  changes: operation(
    "none",
    {
      id: MARK_ID,
      cursor: v.optional(string),
      limit: v.optional(wholeNumber(1), PAGE_SIZE),
      within: v.optional(string),
      brief: v.optional(flag),
      ended: v.optional(flag),
    },
    async (call, input) => (await import("./changes")).changes(call, input),
  ),
  compare: query(
    operation("address", COMPARE_INPUT, async (call, input) => (await import("./compare")).compare(call, input)),
  ),
};

/** Adds what a query does with its range. */
function query<Name extends "search" | "count" | "fields" | "compare">({
  run,
  ...rest
}: Operation<NoInfer<Name>>): Operation<Name> {
  return {
    ...rest,
    run: (call, given) => withPositions(given, (options) => withOpenRange(call, options, () => run(call, options))),
  };
}

function operation<Name extends OperationName, Entries extends v.ObjectEntries>(
  target: Operation<Name>["target"],
  input: Entries,
  run: <Link>(
    call: Call<Link>,
    input: v.InferOutput<v.ObjectSchema<Entries, undefined>>,
  ) => Promise<Results<Link>[NoInfer<Name>]>,
): Operation<Name> {
  return { target, input, run: async (call, options) => run(call, parseInput(input, options)) };
}
