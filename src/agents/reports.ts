// What each tool runs, and the order of its lines: verdicts first and details last, since a reader may stop at any page.

import type { ApiCompleteness, ApiCoverage, ApiGap, ApiGroupLag } from "../api";
import { type Failure, isFailure } from "../core/failure";
import { finishScan } from "../observer/operations/finish-scan";
import { InvalidOption } from "../observer/operations/input";
import type { OperationName, Results } from "../observer/operations/operations";
import { dataLine } from "./answer";
import { createSayOnce, resultLine } from "./lines";
import { thinPast } from "./thin-past";
import type { ToolName } from "./tools";

/** The result of one run of a tool, of any size. */
export interface Report {
  readonly lines: readonly string[];
  /** true: something was not read, and no cursor leads to it */
  readonly hasGaps: boolean;
  /** what the agent can do; never contains data */
  readonly advice?: string;
  /** the operation's own cursor */
  readonly cursor?: string;
}

export interface ToolCall {
  /** without `address`; `cursor` is the operation's own */
  readonly options: Readonly<Record<string, unknown>>;
  readonly address: string | undefined;
  /** Runs an operation at the address. */
  run<Name extends OperationName>(name: Name, options: object): Promise<Results<string>[Name]>;
}

/** How many reasons, and how many addresses of a finding, come before the data. The others follow it. */
const MAX_LEADING = 5;
const MAX_LEADING_GROUPS = 20;
/** A change with more characters comes after the others, so that one value does not hide them. */
const MAX_CHANGE_LENGTH = 2_000;
/** The points of all curves of `lag`, which fill about half of an answer. */
const MAX_POINTS = 120;
/** The groups of a count, or the differences, that the pages of its answer lead to. */
const MAX_GROUPS = 10_000;
/** How long `list` continues a scan for names before it answers with those that it has. */
const MAX_SCAN_MS = 5_000;

export const isProfileLink = (link: string): boolean => /^cluster:\/\/[^/]*\/?$/.test(link);

export const REPORTS: Readonly<Record<ToolName, (call: ToolCall) => Promise<Report>>> = {
  list: (call) => (call.address === undefined || isProfileLink(call.address) ? listConnections(call) : listNodes(call)),
  read,
  async search({ run, options }) {
    const { hits, seen = [], searched, ...result } = await run("search", options);
    const problems = searched.filter(({ problem }) => problem);
    const report = buildReport({ hits: hits.length, ...countRows(hits, result, options), ...result }, [
      ...toLines("hit", hits),
      ...toLines("seen", seen),
      ...toLines("range", problems),
    ]);
    // A search that can go on is never `complete`, but its cursor leads to the rest.
    return result.cursor === undefined ? report : { ...report, hasGaps: result.coverage.gaps.some(isFinal) };
  },
  async count({ run, options }) {
    const { groups, ...result } = await run("count", { ...options, limit: options.limit === 0 ? 0 : MAX_GROUPS });
    return buildReport({ listed: groups.length, ...result }, toLines("group", groups));
  },
  async fields({ run, options }) {
    const { fields, estimated, oddities, code, ...result } = await run("fields", options);
    if (code !== undefined)
      return buildReport(
        result,
        code
          .trimEnd()
          .split("\n")
          .map((line) => dataLine("code", line)),
      );
    const lines = fields.map(({ top, min, max, ...field }) =>
      // Stored values stay as they are, and those that occur once say nothing.
      dataLine("field", {
        ...field,
        isEstimate: estimated.includes(field.path) || undefined,
        min,
        max,
        top: top.filter(({ count }) => count > 1 || top.length <= MAX_LEADING).slice(0, MAX_LEADING),
      }),
    );
    return buildReport({ fields: fields.length, ...result }, [...toLines("oddity", oddities), ...lines]);
  },
  async lag({ run, options }) {
    const {
      groups,
      jobQueues,
      unchecked: _alsoInWhy,
      unjudged,
      missing: _inWhy,
      ...result
      // The pages of an answer obey `limit`, which here only says how many pending entries are read.
    } = await run("lag", { ...options, limit: options.pending ? options.limit : undefined });
    const sayOnce = createSayOnce();
    const rows = [...groups, ...jobQueues.map((queue) => ({ ...queue, group: queue.id }))];
    const listEvents = (start: number, end?: number) =>
      rows.flatMap(({ group, events = [] }) =>
        events.slice(start, end).map((one) => resultLine("event", { group, ...one })),
      );
    const curves = rows.flatMap(({ group, past }) => {
      if (!past) return [];
      const kept = thinPast(past, MAX_POINTS / rows.length);
      return resultLine("past", {
        group,
        thinnedFrom: kept.length < past.length ? past.length : undefined,
        past: kept,
      });
    });
    return buildReport(
      { groups: groups.length, jobQueues: jobQueues.length || undefined, unjudged: unjudged?.length, ...result },
      [
        ...groups.map(({ partitions, verdict, past: _below, events, stream, ...group }) =>
          resultLine("group", {
            ...group,
            stream: stream && { ...stream, entries: undefined },
            ...flattenVerdict(group.group, verdict, sayOnce),
            unjudged: unjudged?.includes(group.group) || undefined,
            partitions: partitions.length,
            events: events?.length,
          }),
        ),
        ...jobQueues.map(({ verdict, past: _below, events, ...queue }) =>
          resultLine("jobQueue", { ...queue, ...flattenVerdict(queue.id, verdict, sayOnce), events: events?.length }),
        ),
        ...groups.flatMap(({ group, stream }) =>
          toLines("pending", stream?.entries?.map((one) => ({ group, ...one })) ?? []),
        ),
        ...listEvents(0, MAX_LEADING),
        ...curves,
        ...listEvents(MAX_LEADING),
        ...groups.flatMap(({ group, partitions }) =>
          partitions.map((one) => resultLine("partition", { group, ...one })),
        ),
      ],
    );
  },
  async jobs({ run, options }) {
    const { jobs, ...result } = await run("jobs", options);
    return buildReport({ ...countRows(jobs, result, options), ...result }, toLines("job", jobs));
  },
  async locks({ run, options }) {
    const { locks, findings = [], missing: _inWhy, coverage, ...result } = await run("locks", options);
    const scan = { scanned: coverage?.scanned, of: coverage?.of };
    return buildReport({ locks: locks.length, ...scan, ...result }, [
      ...toLines("finding", findings),
      ...toLines("lock", locks),
    ]);
  },
  async health({ run, options }) {
    const { findings, quorums, balance, missing: _inWhy, ...result } = await run("health", options);
    const lines = [...toLines("finding", findings), ...toLines("quorum", quorums), ...toLines("balance", balance)];
    return buildReport(result, lines);
  },
  async mark({ run, options }) {
    const report = buildReport(await run("mark", options), []);
    return { ...report, advice: "Run the program, then call changes with this id." };
  },
  changes,
  async compare({ run, options }) {
    const { differences, ...result } = await run("compare", { ...options, limit: MAX_GROUPS });
    return buildReport(result, toLines("difference", differences));
  },
};

const toLines = (label: string, items: readonly unknown[]): readonly string[] =>
  items.map((item) => resultLine(label, item));

function flattenVerdict(row: string, verdict: ApiGroupLag["verdict"], sayOnce: ReturnType<typeof createSayOnce>) {
  const { state, severity, ignored, text, caveat, cause, checked, advice } = verdict;
  const { fix, ...notes }: { readonly fix?: string } = sayOnce(row, { caveat, fix: cause?.fix, checked, advice });
  return { verdict: state, severity, ignored, text, cause: cause && { ...cause, fix }, ...notes };
}

/** The number of all rows, or its lower bound if some were not read. Only the first page of an operation knows it. */
function countRows(
  rows: readonly unknown[],
  { cursor, complete }: ApiCompleteness & { readonly cursor?: string },
  options: ToolCall["options"],
) {
  if (options.cursor !== undefined || options.wait !== undefined) return {};
  return cursor === undefined && complete ? { total: rows.length } : { totalAtLeast: rows.length };
}

const isFinal = ({ resumable }: ApiGap): boolean => !resumable;

/** The members of a result other than its lists make the line `result`. */
function buildReport<Result extends ApiCompleteness & { readonly coverage?: ApiCoverage; readonly cursor?: string }>(
  { complete, why, coverage, cursor, ...members }: Result,
  lines: readonly string[],
): Report {
  const reasons = toLines("gap", why?.split("\n") ?? []);
  const result = resultLine("result", {
    ...members,
    ...(coverage && { read: coverage.read, of: coverage.of, isNarrowed: coverage.isNarrowed }),
  });
  return {
    lines: [result, ...reasons.slice(0, MAX_LEADING), ...lines, ...reasons.slice(MAX_LEADING)],
    hasGaps: !complete,
    cursor,
  };
}

async function listConnections({ run, address, options }: ToolCall): Promise<Report> {
  if (options.filter !== undefined) throw new InvalidOption("filter needs the address of a connection");
  const { profiles, ...result } = await run("profiles", {});
  const prefix = address ? address.toLowerCase().replace(/\/?$/, "/") : "";
  const connections = profiles
    .flatMap((profile) =>
      profile.connections.map(({ uri, system, state }) => ({
        uri,
        system,
        state: state === "closed" ? undefined : state,
      })),
    )
    .filter(({ uri }) => uri.startsWith(prefix));
  const report = buildReport({ connections: connections.length, ...result }, toLines("connection", connections));
  const advice =
    'Only profiles that allow agents are listed. The user can run “Allow Agents…” in the editor, or add "agents": true to a profile.';
  return connections.length ? report : { ...report, advice };
}

async function listNodes({ run, options }: ToolCall): Promise<Report> {
  // A scan adds names anywhere in the order, so it is continued only before the first page.
  const maxMs = options.cursor === undefined ? MAX_SCAN_MS : 0;
  const page = await finishScan((request) => run("list", request), options, { maxMs });
  const { nodes, ...result } = page;
  const lines = nodes.map(({ uri, label, kind, detail, expandable }) =>
    resultLine(expandable ? "parent" : "item", { uri, ...(!uri.endsWith(label) && { label }), kind, detail }),
  );
  const report = buildReport({ ...countRows(nodes, result, options), ...result }, lines);
  if (page.coverage.gaps.every(isFinal)) return report;
  const advice = "The scan for names has not ended. To scan on and list from the start, call list with resume: true.";
  return { ...report, advice };
}

/** Returns the failures that mean "this address has no such thing", and throws the others. */
function keepAbsence(error: unknown): Failure {
  if (isFailure(error) && ["notFound", "unsupported", "denied"].includes(error.code)) return error;
  throw error;
}

async function read({ run, options, address }: ToolCall): Promise<Report> {
  // The facts come first, because reading the value can reset the idle time among them.
  const described = options.cursor === undefined ? await run("describe", {}).catch(keepAbsence) : undefined;
  const facts = isFailure(described) ? [] : (described?.facts ?? []);
  const decoded = await run("decode", options).catch(keepAbsence);
  // The value shows its own length.
  const shown = facts.filter(({ value }) => isFailure(decoded) || !/^the length is not read[^;]*$/.test(value));
  const factLines = shown.length
    ? [
        dataLine(
          "facts",
          shown.map(({ label, value }) => `${label}: ${value}`),
        ),
      ]
    : [];
  if (isFailure(decoded)) {
    if (!facts.length) throw decoded;
    const report = buildReport({ complete: false, why: decoded.message }, factLines);
    return { ...report, advice: "Only the facts were read. If this address has children, call list or search." };
  }
  const { value, rows, columns, schema, coverage: _ofPage, problem: _asWhy, ...result } = decoded;
  // A single missing fact says so in the line `facts`, and does not make the value partial.
  // The files of a pattern have no facts of their own.
  const factsGap = isFailure(described) && !(rows && described.code === "notFound") ? described.message : undefined;
  const partGap = address?.includes("?") ? "The address names only one part of the value." : undefined;
  const why = [result.why, factsGap, partGap].filter(Boolean).join("\n") || undefined;
  const content = rows
    ? [dataLine("columns", columns), ...rows.map((row) => dataLine("row", row))]
    : [dataLine("value", value)];
  const report = buildReport(
    {
      ...(rows && countRows(rows, result, options)),
      ...result,
      schema: schema && { ...schema, text: undefined },
      complete: result.complete && !why,
      why,
    },
    [...factLines, ...content],
  );
  const advice = 'For the following part of the value, call read with the address "next" of the line "result".';
  return "next" in result ? { ...report, advice } : report;
}

const FOLDED = 'The lines "jobs" stand for the keys of job queues. A call with "within" lists these keys.';

async function changes({ run, options }: ToolCall): Promise<Report> {
  const {
    changes: whole,
    findings,
    warnings: _empty,
    previous,
    groups: allGroups,
    consumed,
    jobQueues,
    failedCommands = [],
    unchecked: _inWhy,
    baseline,
    ...result
  } = await run("changes", options);
  const culprits = new Set(findings.flatMap(({ uris }) => uris));
  const isListed = ({ uri, jobQueue }: { uri: string; jobQueue?: string }) =>
    jobQueue === undefined || options.within !== undefined || culprits.has(uri);
  const [page, groups] = [whole.filter(isListed), allGroups.filter(isListed)];
  const folded = page.length < whole.length ? FOLDED : undefined;
  // Every page of the operation has all findings. They open the first one, and their other addresses end the last one.
  const opening = (options.cursor === undefined ? findings : []).map(({ uris, ...finding }, index) =>
    resultLine("finding", {
      number: index + 1,
      ...finding,
      count: uris.length,
      uris: uris.slice(0, MAX_LEADING),
    }),
  );
  const ending = (result.cursor === undefined ? findings : []).flatMap(({ uris }, index) =>
    uris.slice(MAX_LEADING).map((uri) => resultLine("affected", { finding: index + 1, uri })),
  );
  const differences = (baseline?.differences ?? []).map(({ pattern, text, example }) =>
    resultLine("sincePreviousRun", { pattern, text, example }),
  );
  const summary = [
    ...previous
      .filter(({ repeated }) => !repeated)
      .map(({ status, rule, subject, text, uris }) =>
        resultLine("previous", { status, rule, subject, text, uris: uris.slice(0, MAX_LEADING) }),
      ),
    ...differences.slice(0, MAX_LEADING_GROUPS),
    ...toLines("uncompared", baseline?.uncompared ?? []),
    ...failedCommands.map((one) => resultLine("failedCommand", { ...one, by: "any client of the server" })),
    ...toLines("consumed", consumed),
    ...toLines("jobs", jobQueues),
    ...toLines("group", groups.slice(0, MAX_LEADING_GROUPS)),
  ];
  const lines = page.map(({ kind, ...change }) => resultLine(kind, change));
  // What differs in a large value is known without the pages that the value fills.
  const largeChanges = page
    .filter(({ fields }, at) => fields && (lines[at]?.length ?? 0) > MAX_CHANGE_LENGTH)
    .map(({ uri, fields, scores }) => resultLine("differs", { uri, fields, scores }))
    .filter(({ length }) => length <= MAX_CHANGE_LENGTH);
  return buildReport(
    {
      id: options.id,
      within: options.within,
      findings: findings.length,
      differences: baseline?.differences.length,
      ...result,
      folded,
    },
    [
      ...opening,
      ...(options.cursor === undefined ? summary : []),
      ...largeChanges,
      ...lines.filter(({ length }) => length <= MAX_CHANGE_LENGTH),
      ...lines.filter(({ length }) => length > MAX_CHANGE_LENGTH),
      ...toLines("group", result.cursor === undefined ? groups.slice(MAX_LEADING_GROUPS) : []),
      ...(result.cursor === undefined ? differences.slice(MAX_LEADING_GROUPS) : []),
      ...ending,
    ],
  );
}
