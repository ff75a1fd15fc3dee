import { parseArgs } from "node:util";
import * as v from "valibot";
import { SCHEME } from "../core/address";
import type { SideLossKind } from "../core/contract/side-loss";
import type { ImportOptions } from "../core/contract/transfer";
import { findNearestName } from "../core/names/nearest-name";
import { withoutLogin } from "../core/secrets/known-secrets";
import type { IgnoreEntry } from "../features/rules/policy";
import { InvalidOption, PAGE_SIZE, parseInput } from "../observer/operations/input";
import { OPERATIONS, type OperationName } from "../observer/operations/operations";
import { checkTimeZone, parsePosition } from "../observer/operations/parse-position";
import { parseSince } from "../observer/operations/parse-since";
import { COMMANDS, type CommandName, isCommand } from "./commands";
import { parseCondition, parseCount, parseIgnore, parseImportFormat, parseList, parseTimeSpan } from "./flag-values";
import { adviseOnWrite } from "./missing-writes";
import { UsageError } from "./usage-error";

/** A command line that has been checked. */
export interface Invocation {
  readonly command: CommandName;
  readonly address?: string;
  /** the second address of `compare` */
  readonly other?: string;
  /** the options of its operations; `limit` is infinite for "all" */
  readonly options: Readonly<Record<string, unknown>>;
  readonly format: "table" | "json" | "jsonl";
  readonly isRaw: boolean;
  readonly isCheck: boolean;
  readonly isRecording: boolean;
  readonly isFollowing: boolean;
  readonly ignore: readonly IgnoreEntry[];
  readonly profiles?: string;
  readonly allowRelay: boolean;
  readonly system?: string;
  readonly timeoutMs?: number;
  readonly sampleMs?: number;
  /** what follows `--`, for `changes` and `locks --record` */
  readonly program: readonly string[];
  readonly import?: ImportArguments;
  readonly baseline?: BaselineArguments;
}

export interface BaselineArguments {
  readonly file: string;
  /** Absent: the file is only read. */
  readonly update?: "replace" | "merge";
}

export interface ImportArguments extends ImportOptions {
  readonly file: string;
  readonly isConfirmed: boolean;
  readonly accepted: readonly SideLossKind[];
}

/** The flags that accept a side loss of an import, which `--yes` does not. */
const SIDE_LOSS_FLAGS = { allowEvictions: "evictions", allowExpiry: "expiry" } as const;

type FlagType = "boolean" | "number" | "array" | "string";

/** The flags that are not options of an operation. A command has those that its help lists. */
const OWN_FLAGS: Readonly<Record<string, FlagType>> = {
  json: "boolean",
  jsonl: "boolean",
  raw: "boolean",
  check: "boolean",
  strict: "boolean",
  record: "boolean",
  follow: "boolean",
  ignore: "array",
  profiles: "string",
  allowRelay: "boolean",
  system: "string",
  timeout: "string",
  for: "string",
  yes: "boolean",
  replace: "boolean",
  newTimestamps: "boolean",
  allowEvictions: "boolean",
  allowExpiry: "boolean",
  resumeAt: "string",
  baseline: "string",
  updateBaseline: "boolean",
};

/** Options that refer to the state of a process: its marks, its comparisons and its cache. */
const WITHOUT_FLAG = [
  "changes.id",
  "changes.cursor",
  "changes.within",
  "changes.ended",
  "list.refresh",
  "compare.other",
];

export const toFlag = (option: string): string => `--${option.replace(/[A-Z]/g, "-$&").toLowerCase()}`;

/** The flags of a command by the API's spelling, with the types of the operations' inputs. */
export function listFlags(command: CommandName): ReadonlyMap<string, FlagType> {
  const { operations, flags } = COMMANDS[command];
  const listed = Object.keys(flags).map((flag) => `--${flag.split(/[ []/)[0]}`);
  const isListed = ([name]: readonly [string, FlagType]) => listed.includes(toFlag(name));
  const inputs = operations.flatMap((operation) =>
    Object.entries(OPERATIONS[operation].input)
      .filter(([name]) => !WITHOUT_FLAG.includes(`${operation}.${name}`))
      .map(([name, schema]): [string, FlagType] => {
        const { type } = "wrapped" in schema ? (schema.wrapped as v.GenericSchema) : schema;
        return [name, type === "boolean" || type === "number" || type === "array" ? type : "string"];
      }),
  );
  // An export takes only the conditions of a search.
  return new Map([
    ...(command === "export" ? inputs.filter(isListed) : inputs),
    ...Object.entries(OWN_FLAGS).filter(isListed),
    ...(command === "import" ? [["as", "string"] as const] : []),
  ]);
}

export const getDefaultLimit = (operation: OperationName): number =>
  Number(v.getDefault(OPERATIONS[operation].input.limit ?? v.unknown()) ?? PAGE_SIZE);

/** Throws a `UsageError` or an `InvalidOption`. Its message repeats nothing that may be a password. */
export function parseArguments(args: readonly string[], now: number = Date.now()): Invocation {
  const { command, operands, program, given } = splitArguments(args);
  const { operations } = COMMANDS[command];
  const types = listFlags(command);
  const zone = checkTimeZone("--time-zone", given.get("timeZone")?.[0]);
  const parseValue = (name: string, values: readonly string[]): unknown => {
    const [flag, type, [value = ""]] = [toFlag(name), types.get(name), values];
    if (name === "ignore") return values;
    if (name === "where") return values.map((one) => parseCondition(flag, one));
    if (type === "array") return values.flatMap((one) => parseList(flag, one));
    if (values.length > 1) throw new UsageError(`${flag} is given more than once.`);
    if (name === "from" || name === "to") return parsePosition(flag, value, zone, now);
    // The start is fixed here, so that the time of `--for` is added to the period.
    if (name === "since") return parseSince(flag, value, now);
    if (name === "limit" && value === "all") return Number.POSITIVE_INFINITY;
    if (name === "wait") return `${parseTimeSpan(flag, value, { ms: 86_400_000, text: "24h" })}ms`;
    if (name === "updateBaseline") return value;
    if (type === "boolean" && !/^(true|false)$/.test(value)) throw new UsageError(`${flag} takes no value.`);
    return type === "boolean" ? value === "true" : type === "number" ? parseCount(flag, value) : value;
  };
  const parsed = Object.fromEntries([...given].map(([name, values]) => [name, parseValue(name, values)]));
  const options = Object.fromEntries(Object.entries(parsed).filter(([name]) => !Object.hasOwn(OWN_FLAGS, name)));
  for (const operation of operations) checkOptions(operation, options);
  if (parsed.json && parsed.jsonl) throw new UsageError("Use either --json or --jsonl.");
  if (parsed.strict && !parsed.check) throw new UsageError("--strict needs --check.");
  if (command === "read") checkReadFlags(parsed);
  checkWaitFlags(parsed);
  const [profiles, system, timeout, sample] = ["profiles", "system", "timeout", "for"].map(
    (name) => given.get(name)?.[0],
  );
  const baseline = parseBaseline(parsed, operands);
  if (command === "changes" && sample !== undefined && !baseline?.update)
    throw new UsageError("--for needs --update-baseline.");
  if (parsed.record && !program[0] && (sample === undefined || args.includes("--")))
    throw new UsageError("--record needs a command after --, or a time such as --for 30s.");
  checkOperands(command, operands, program, profiles !== undefined);
  return {
    command,
    address: operands[0],
    ...(command === "compare" && { other: operands[1] }),
    options,
    format: parsed.json ? "json" : parsed.jsonl ? "jsonl" : "table",
    isRaw: parsed.raw === true,
    isCheck: parsed.check === true,
    isRecording: parsed.record === true,
    isFollowing: parsed.follow === true,
    ignore: (given.get("ignore") ?? []).map(parseIgnore),
    profiles,
    allowRelay: parsed.allowRelay === true,
    system,
    timeoutMs: timeout === undefined ? undefined : parseTimeSpan("--timeout", timeout, { ms: 600_000, text: "10m" }),
    sampleMs: sample === undefined ? undefined : parseTimeSpan("--for", sample, { ms: 86_400_000, text: "24h" }),
    program,
    baseline,
    ...(command === "import" && {
      import: {
        file: operands[1] ?? "",
        as: parseImportFormat(given.get("as")?.[0]),
        isConfirmed: parsed.yes === true,
        accepted: Object.entries(SIDE_LOSS_FLAGS).flatMap(([flag, kind]) => (parsed[flag] === true ? kind : [])),
        replace: parsed.replace === true,
        newTimestamps: parsed.newTimestamps === true,
        resumeAt: given.get("resumeAt")?.[0],
      },
    }),
  };
}

/** Flags may come before the command, so the tokens are read with the flags of all commands. */
function splitArguments(args: readonly string[]) {
  const names = Object.keys(COMMANDS).filter(isCommand);
  const spellings = names.flatMap((name) =>
    [...listFlags(name)].flatMap(([flag, type]) =>
      [flag, toFlag(flag).slice(2)].map((spelling) => [spelling, { type: type === "boolean" ? type : "string" }]),
    ),
  );
  const { tokens } = parseArgs({
    args: [...args],
    options: Object.fromEntries(spellings),
    strict: false,
    tokens: true,
  });
  const end = tokens.find(({ kind }) => kind === "option-terminator")?.index ?? args.length;
  const [command = "", ...operands] = tokens.flatMap((token) =>
    token.kind === "positional" && token.index < end ? token.value : [],
  );
  if (!isCommand(command)) {
    const nearest = findNearestName(command, names);
    const problem = command ? `Unknown command “${withoutLogin(command)}”.` : "The command is missing.";
    const fix = adviseOnWrite(command) ?? (nearest ? `Did you mean ${nearest}?` : `Commands: ${names.join(", ")}.`);
    throw new UsageError(`${problem} ${fix}`);
  }
  const types = listFlags(command);
  const given = new Map<string, string[]>();
  for (const token of tokens) {
    if (token.kind !== "option") continue;
    const { rawName, value, inlineValue } = token;
    const name = [...types.keys()].find((known) => rawName === `--${known}` || rawName === toFlag(known));
    if (!name) throw unknownFlag(command, rawName.startsWith("--") ? rawName : (args[token.index] ?? ""), rawName);
    if (types.get(name) !== "boolean" && (value === undefined || (!inlineValue && value.startsWith("--"))))
      throw new UsageError(`${rawName} needs a value. Write ${rawName}=VALUE if it begins with dashes.`);
    given.set(name, [...(given.get(name) ?? []), value ?? "true"]);
  }
  const rest = args.slice(end + 1);
  const runsProgram = command === "changes" || (given.has("record") && !given.get("record")?.includes("false"));
  if (command === "locks" && !runsProgram && operands.length && rest.length)
    throw new UsageError("locks runs a command only with --record.");
  return runsProgram
    ? { command, operands, program: rest, given }
    : { command, operands: [...operands, ...rest], program: [], given };
}

/** @param typed is only compared, since `-pSECRET` has a value in it */
function unknownFlag(command: CommandName, typed: string, shown: string): UsageError {
  const nearest = findNearestName(typed, [...listFlags(command).keys()].map(toFlag));
  const fix = nearest ? `Did you mean ${nearest}?` : `See cluster-observer ${command} --help.`;
  return new UsageError(`${command} has no flag ${shown}. ${fix}`);
}

/** Checks the options before anything runs: `changes` would otherwise find a mistake only after its command. */
function checkOptions(operation: OperationName, options: Invocation["options"]): void {
  try {
    const limit = options.limit === Number.POSITIVE_INFINITY ? undefined : options.limit;
    parseInput(OPERATIONS[operation].input, { ...options, limit, id: "", other: "" });
  } catch (error) {
    throw error instanceof InvalidOption ? new UsageError(`${error.message.replace(/^[\w.]+/, toFlag)}.`) : error;
  }
}

function parseBaseline(
  { baseline: file, updateBaseline: mode, check }: Invocation["options"],
  operands: readonly string[],
): BaselineArguments | undefined {
  if (file === "") throw new UsageError("--baseline needs the name of a file.");
  if (mode === undefined || mode === "false") return typeof file === "string" ? { file } : undefined;
  if (typeof file !== "string") throw new UsageError("--update-baseline needs --baseline FILE.");
  if ((mode !== "true" && mode !== "merge") || operands.includes("merge"))
    throw new UsageError("Write --update-baseline or --update-baseline=merge.");
  if (check) throw new UsageError("Use either --check or --update-baseline: a check must not change its baseline.");
  return { file, update: mode === "merge" ? mode : "replace" };
}

/** The flags that contradict `--follow` or `--wait`, and why. */
const CONFLICTS: readonly (readonly [flag: string, other: string, fix: string])[] = [
  ["follow", "wait", "--wait ends at the first match, and --follow goes on."],
  ["follow", "json", "Use --jsonl, which prints each match as it comes."],
  ["follow", "to", "Stop it with Ctrl-C, or with --limit."],
  ["follow", "cursor", "To begin earlier, use --from."],
  ["follow", "order", "Matches are printed as they come."],
  ["follow", "engine", "Spark can only be asked again, with --wait."],
  ["wait", "cursor", "--wait ends at the first match."],
  ["wait", "for", "--wait samples until the groups have caught up."],
];

function checkWaitFlags(flags: Invocation["options"]): void {
  const conflict = CONFLICTS.find(
    ([flag, other]) => flags[flag] && flags[other] !== undefined && flags[other] !== false,
  );
  if (conflict) throw new UsageError(`--${conflict[0]} cannot be used with --${conflict[1]}. ${conflict[2]}`);
}

function checkReadFlags(flags: Invocation["options"]): void {
  const others = flags.raw ? [...Object.keys(OPERATIONS.decode.input), "jsonl"] : Object.keys(OPERATIONS.read.input);
  const wrong = others.find((name) => name in flags);
  if (wrong) throw new UsageError(`${toFlag(wrong)} ${flags.raw ? "cannot be used with" : "needs"} --raw.`);
}

function checkOperands(
  command: CommandName,
  operands: readonly string[],
  program: readonly string[],
  hasProfiles: boolean,
): void {
  const example = `Example: cluster-observer ${COMMANDS[command].examples[0]}`;
  if (command === "mcp") {
    if (operands.length)
      throw new UsageError(
        "mcp takes no address: agents reach only profiles that allow them. cluster-observer mcp --help shows one.",
      );
  } else if (command === "import") {
    if (operands.length !== 2) throw new UsageError(`import takes an address and a file. ${example}`);
    if (!operands[0]?.trim().startsWith(`${SCHEME}://`))
      throw new UsageError(
        `import writes only to a profile with "access": "edit", never to a connection string. ${example}`,
      );
  } else if (command === "compare") {
    if (operands.length !== 2 || !operands.every((one) => one.trim()))
      throw new UsageError(`compare takes two addresses. Put a pattern in quotes. ${example}`);
  } else if (command === "changes" && !program[0]) throw new UsageError(`changes needs a command after --. ${example}`);
  else if (operands.length > 1)
    throw new UsageError(
      `${command} takes one address. ${command === "search" ? "The text to find follows --text. " : ""}Put a pattern or a value with spaces in quotes. ${example}`,
    );
  else if (!operands[0] && !(command === "list" && hasProfiles && operands.length === 0))
    throw new UsageError(`${command} needs an address. ${example}`);
}
