// The commands that a file may have, with their syntax and their effect on keys.
import { isUtf8 } from "node:buffer";
import { text } from "../../../core/text";
import { tryParse } from "../../kit/transfer/lines";
import { CommandArguments, CommandProblem } from "./arguments";
import { explainRefusal, IGNORED } from "./other-commands";
import type { ByteString } from "./split-line";
import type { ChangeRules, CommandStep, FileKeyType, KeyExpiry, SetStep } from "./steps";

export interface CommandSpec {
  /** the arguments, as the manual of Redis writes them */
  readonly syntax: string;
  parse(args: CommandArguments): readonly CommandStep[];
}

/** A deadline in milliseconds must fit 63 bits. */
const MAX_EXPIRY_MS = 9e18;
/** That of a field must fit 46 bits. */
const MAX_FIELD_TTL_MS = 6e13;
/** The default of `proto-max-bulk-len`. */
const MAX_STRING_BYTES = 512 * 1024 * 1024;
const [MAX_LONGITUDE, MAX_LATITUDE] = [180, 85.05112878];

const UNITS = ["EX", "PX", "EXAT", "PXAT"] as const;
type ExpiryUnit = (typeof UNITS)[number];
const CONDITIONS = ["NX", "XX", "GT", "LT"] as const;
const CREATES: ChangeRules = {};
const IF_EXISTS: ChangeRules = { ifMissing: "ignore" };

/** How the arguments of `fixed` are checked, by their name in the syntax. Others are any bytes. */
const CHECKS: Readonly<Record<string, (args: CommandArguments) => unknown>> = {
  integer: (args) => args.takeInteger(),
  number: (args) => args.takeDecimal(),
  score: (args) => args.takeScore(),
  offset: (args) => args.takeInteger(0, 8 * MAX_STRING_BYTES - 1),
  "0|1": (args) => args.takeInteger(0, 1),
};

const change = (type: FileKeyType, syntax: string, parse: (args: CommandArguments) => ChangeRules): CommandSpec => ({
  syntax: `key ${syntax}`.trim(),
  parse: (args) => [{ kind: "change", key: args.take(), type, keyAt: 1, rules: parse(args) }],
});

const fixed = (type: FileKeyType, names: readonly string[], rules = CREATES): CommandSpec =>
  change(type, names.join(" "), (args) => {
    for (const name of names)
      if (CHECKS[name]) CHECKS[name](args);
      else args.take();
    return rules;
  });

const repeated = (type: FileKeyType, names: readonly string[], rules = CREATES): CommandSpec =>
  change(type, `${names.join(" ")} …`, (args) => {
    args.takeGroups(names.length);
    return rules;
  });

const setOne = (options: Partial<SetStep>): CommandSpec => ({
  syntax: "key value",
  parse: (args) => [{ kind: "set", key: args.take(), value: args.take(), ...options }],
});

const setExpiring = (syntax: string, unit: ExpiryUnit): CommandSpec => ({
  syntax,
  parse: (args) => [{ kind: "set", key: args.take(), expiry: takeExpiry(args, unit, 1), value: args.take() }],
});

const forKeys = (syntax: string, size: number, takeStep: (args: CommandArguments) => CommandStep): CommandSpec => ({
  syntax,
  parse(args) {
    const steps: CommandStep[] = [];
    args.takeGroups(size, () => steps.push(takeStep(args)));
    return steps;
  },
});

const setMany = (condition?: "allNew"): CommandSpec =>
  forKeys("key value …", 2, (args) => ({ kind: "set", key: args.take(), value: args.take(), condition }));

const deletion = forKeys("key …", 1, (args) => ({ kind: "delete", key: args.take() }));

const expire = (time: string, unit: ExpiryUnit): CommandSpec => ({
  syntax: `key ${time} [NX|XX|GT|LT]`,
  parse: (args) => [
    {
      kind: "expire",
      key: args.take(),
      expiry: takeExpiry(args, unit),
      conditions: args.takeOptions(CONDITIONS, ["NX", "XX"], ["NX", "GT", "LT"]),
    },
  ],
});

const expireFields = (time: string, factor: number): CommandSpec =>
  change("hash", `${time} [NX|XX|GT|LT] FIELDS count field …`, (args) => {
    args.takeInteger(1, MAX_FIELD_TTL_MS / factor);
    args.takeOption(CONDITIONS);
    if (!args.takeOption(["FIELDS"]) || args.takeInteger(1) !== args.left) throw args.wrongSyntax();
    args.takeGroups(1);
    return IF_EXISTS;
  });

const control = (kind: "multi" | "exec" | "quit"): CommandSpec => ({ syntax: "", parse: () => [{ kind }] });

export const COMMANDS: ReadonlyMap<string, CommandSpec> = new Map(
  Object.entries<CommandSpec>({
    SET: { syntax: "key value [NX|XX] [GET] [EX|PX|EXAT|PXAT time|KEEPTTL]", parse: (args) => [parseSet(args)] },
    SETNX: setOne({ condition: "NX" }),
    GETSET: setOne({ returnsOld: true }),
    SETEX: setExpiring("key seconds value", "EX"),
    PSETEX: setExpiring("key milliseconds value", "PX"),
    MSET: setMany(),
    MSETNX: setMany("allNew"),
    APPEND: fixed("string", ["value"]),
    SETRANGE: change("string", "offset value", (args) => {
      args.takeInteger(0, MAX_STRING_BYTES - (args.words[3]?.length ?? 0));
      return args.take() === "" ? IF_EXISTS : CREATES;
    }),
    SETBIT: fixed("string", ["offset", "0|1"]),
    INCR: fixed("string", [], { content: "integer" }),
    DECR: fixed("string", [], { content: "integer" }),
    INCRBY: fixed("string", ["integer"], { content: "integer" }),
    DECRBY: fixed("string", ["integer"], { content: "integer" }),
    INCRBYFLOAT: fixed("string", ["number"], { content: "decimal" }),
    PFADD: change("string", "[element …]", (args) => {
      if (args.left > 0) args.takeGroups(1);
      return { content: "hyperLogLog" };
    }),

    HSET: repeated("hash", ["field", "value"]),
    HMSET: repeated("hash", ["field", "value"]),
    HSETNX: fixed("hash", ["field", "value"]),
    HINCRBY: fixed("hash", ["field", "integer"]),
    HINCRBYFLOAT: fixed("hash", ["field", "number"]),
    HEXPIRE: expireFields("seconds", 1_000),
    HPEXPIRE: expireFields("milliseconds", 1),

    LPUSH: repeated("list", ["element"]),
    RPUSH: repeated("list", ["element"]),
    LPUSHX: repeated("list", ["element"], IF_EXISTS),
    RPUSHX: repeated("list", ["element"], IF_EXISTS),
    LTRIM: change("list", "start stop", parseTrim),

    SADD: repeated("set", ["member"]),
    ZADD: change("zset", "[NX|XX] [GT|LT] [CH] [INCR] score member …", parseScores),
    ZINCRBY: fixed("zset", ["score", "member"]),
    GEOADD: change("zset", "[NX|XX] [CH] longitude latitude member …", parsePositions),

    XADD: change("stream", "[NOMKSTREAM] [MAXLEN|MINID [=|~] threshold [LIMIT count]] *|id field value …", parseEntry),
    XGROUP: {
      syntax: "CREATE key group id|$ [MKSTREAM] [ENTRIESREAD count] | CREATECONSUMER key group consumer",
      parse: (args) => [parseGroup(args)],
    },
    "JSON.SET": change("ReJSON-RL", "path json [NX|XX]", parseJsonSet),

    EXPIRE: expire("seconds", "EX"),
    PEXPIRE: expire("milliseconds", "PX"),
    EXPIREAT: expire("unix-time-seconds", "EXAT"),
    PEXPIREAT: expire("unix-time-milliseconds", "PXAT"),
    PERSIST: { syntax: "key", parse: (args) => [{ kind: "expire", key: args.take(), conditions: [] }] },
    DEL: deletion,
    UNLINK: deletion,

    SELECT: { syntax: "index", parse: (args) => [{ kind: "select", db: args.takeInteger(0, 2 ** 31 - 1) }] },
    MULTI: control("multi"),
    EXEC: control("exec"),
    QUIT: control("quit"),
    EXIT: control("quit"),
  }),
);

/** Checks a command, and changes its name in `words` to upper case. Throws a `CommandProblem`. */
export function parseCommand(words: ByteString[]): readonly CommandStep[] {
  let name = words[0] ?? "";
  let spec = COMMANDS.get(name);
  if (!spec) {
    name = name.toUpperCase();
    words[0] = name;
    spec = COMMANDS.get(name);
  }
  if (!spec && IGNORED.has(name)) return [{ kind: "ignored" }];
  if (!spec) throw new CommandProblem(explainRefusal(name));
  const args = new CommandArguments(words, spec.syntax);
  const steps = spec.parse(args);
  if (args.left > 0) throw args.wrongSyntax();
  return steps;
}

function takeExpiry(args: CommandArguments, unit: ExpiryUnit, min?: number): KeyExpiry {
  const factor = unit.startsWith("EX") ? 1_000 : 1;
  const max = MAX_EXPIRY_MS / factor;
  return { ms: factor * args.takeInteger(min ?? -max, max), isAbsolute: unit.endsWith("AT") };
}

const SET_OPTIONS = [...UNITS, "NX", "XX", "GET", "KEEPTTL"] as const;

function parseSet(args: CommandArguments): SetStep {
  const key = args.take();
  const value = args.take();
  let condition: SetStep["condition"];
  let expiry: SetStep["expiry"];
  let returnsOld = false;
  while (args.left > 0) {
    const option = args.takeOption(SET_OPTIONS);
    if (option === "GET") returnsOld = true;
    else if (option === "NX" || option === "XX") {
      if (condition && condition !== option) throw args.wrongSyntax();
      condition = option;
    } else if (!option || expiry) throw args.wrongSyntax();
    else expiry = option === "KEEPTTL" ? "keep" : takeExpiry(args, option, 1);
  }
  return { kind: "set", key, value, condition, expiry, returnsOld };
}

/** Any other range could remove the key, which the plan would not know. */
function parseTrim(args: CommandArguments): ChangeRules {
  const [start, stop] = [args.takeInteger(), args.takeInteger()];
  if ((start === 0 && stop >= 0) || (start <= 0 && stop === -1)) return IF_EXISTS;
  throw new CommandProblem(text("LTRIM must keep one end of the list, as with “0 99” or “-100 -1”."), 2);
}

function parseScores(args: CommandArguments): ChangeRules {
  const options = args.takeOptions([...CONDITIONS, "CH", "INCR"], ["NX", "XX"], ["NX", "GT", "LT"]);
  if (options.includes("INCR") && args.left !== 2) throw args.wrongSyntax();
  args.takeGroups(2, () => {
    args.takeScore();
    args.take();
  });
  return options.includes("XX") ? IF_EXISTS : CREATES;
}

function parsePositions(args: CommandArguments): ChangeRules {
  const options = args.takeOptions(["NX", "XX", "CH"], ["NX", "XX"]);
  args.takeGroups(3, () => {
    args.takeDecimal(MAX_LONGITUDE);
    args.takeDecimal(MAX_LATITUDE);
    args.take();
  });
  return options.includes("XX") ? IF_EXISTS : CREATES;
}

function parseEntry(args: CommandArguments): ChangeRules {
  let needsStream = args.takeOption(["NOMKSTREAM"]);
  const trim = args.takeOption(["MAXLEN", "MINID"]);
  if (trim) {
    const isApproximate = args.takeOption(["=", "~"]) === "~";
    if (trim === "MAXLEN") args.takeInteger(0);
    else takeEntryId(args);
    if (isApproximate && args.takeOption(["LIMIT"])) args.takeInteger(0);
    needsStream ??= args.takeOption(["NOMKSTREAM"]);
  }
  const entryId = args.takeOption(["*"]) ? {} : takeEntryId(args, true);
  if (entryId?.ms === 0n && entryId.sequence === 0n) throw args.wrongValue(text("The minimum is {0}.", "0-1"));
  args.takeGroups(2);
  return { entryId, ifMissing: needsStream && "ignore" };
}

function takeEntryId(args: CommandArguments, mayOmitSequence = false): ChangeRules["entryId"] {
  const [, ms, sequence = "0"] = /^(\d{1,20})(?:-(\d{1,20}|\*))?$/.exec(args.take()) ?? [];
  const fits = (part: string) => (part === "*" ? mayOmitSequence : BigInt(part) < 2n ** 64n);
  if (!ms || !fits(ms) || !fits(sequence)) throw args.wrongValue(text("It must be an entry ID such as 1-0."));
  return { ms: BigInt(ms), sequence: sequence === "*" ? undefined : BigInt(sequence) };
}

function parseGroup(args: CommandArguments): CommandStep {
  const subcommand = args.takeOption(["CREATE", "CREATECONSUMER"]);
  if (!subcommand) throw args.wrongSyntax();
  const key = args.take();
  const group = { name: args.take(), isNew: subcommand === "CREATE" };
  let createsStream: string | undefined;
  if (group.isNew) {
    if (!args.takeOption(["$"])) takeEntryId(args);
    createsStream = args.takeOption(["MKSTREAM"]);
    if (args.takeOption(["ENTRIESREAD"])) args.takeInteger(-1);
    createsStream ??= args.takeOption(["MKSTREAM"]);
  } else args.take();
  const rules: ChangeRules = { group, ifMissing: createsStream ? undefined : "refuse" };
  return { kind: "change", key, type: "stream", keyAt: 2, rules };
}

function parseJsonSet(args: CommandArguments): ChangeRules {
  const path = args.take();
  const json = args.take();
  if (tryParse(json) === undefined || !isUtf8(Buffer.from(json, "latin1")))
    throw args.wrongValue(text("It must be JSON. A string needs two pairs of quotes: '\"text\"'."));
  if (args.takeOption(["NX", "XX"]) === "XX") return IF_EXISTS;
  return path === "$" || path === "." ? CREATES : { ifMissing: "refuse" };
}
