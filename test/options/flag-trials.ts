// The flags that no operation has, and all those of `export` and `import`.
import { listFlags } from "../../src/cli/arguments";
import { COMMANDS, type CommandName } from "../../src/cli/commands";
import { OPERATIONS } from "../../src/observer/operations/operations";
import type { Outcome, ProvedElsewhere } from "./trials";
import { NAME } from "./world";

export interface FlagTrial {
  readonly flags: readonly string[];
  /** the flags of both runs */
  readonly beside?: readonly string[];
  /** Set if the effect needs the data of this place. */
  readonly at?: string;
  isMet?(plain: Outcome, path: string): boolean;
}

type FlagTrials = Readonly<Record<string, readonly FlagTrial[] | ProvedElsewhere>>;

const isEmpty = ({ items }: Outcome): boolean => items.length === 0;
const narrow = (flags: string, ...beside: string[]): FlagTrial => ({ flags: flags.split(" "), beside, isMet: isEmpty });
const IN_CLI_TEST = { provedIn: "test/cli/cli.servers.ts" };
const IN_BASELINE_TEST = { provedIn: "test/cli/baseline.servers.ts" };

/** By the flag's name in the API's spelling, or by `command.flag`, which comes first. */
const FLAG_TRIALS: FlagTrials = {
  json: [{ flags: ["--json"] }],
  jsonl: [narrow("--jsonl")],
  raw: [{ flags: ["--raw"], beside: ["--json"] }],
  system: [{ flags: ["--system", "memcached"] }],
  profiles: { provedIn: "test/cli/transfer.servers.ts" },
  allowRelay: { provedIn: "test/connections/dialer/containers/relay.servers.ts" },
  timeout: IN_CLI_TEST,
  for: IN_CLI_TEST,
  check: IN_CLI_TEST,
  "lag.check": [{ flags: ["--check"], at: "kafka" }],
  "compare.check": { provedIn: "test/cli/compare.servers.ts" },
  "compare.jsonl": { provedIn: "test/cli/compare.servers.ts" },
  strict: { provedIn: "test/cli/findings.servers.ts" },
  "search.follow": { provedIn: "test/cli/follow-files.test.ts" },
  "locks.record": { provedIn: "test/cli/record.servers.ts" },
  "changes.baseline": IN_BASELINE_TEST,
  "changes.updateBaseline": IN_BASELINE_TEST,
  "changes.for": IN_BASELINE_TEST,
  // A rule that belongs to another command can accept nothing.
  ignore: [{ flags: ["--ignore", "lag-stopped"] }],
  "lag.ignore": [
    { flags: ["--ignore", "no-expiry"] },
    { flags: ["--ignore", "lag-stopped"], beside: ["--check", "--groups", `${NAME}-billing`], at: "kafka" },
  ],
  "changes.ignore": [{ flags: ["--ignore", "lock-leaked"] }],

  "list.filter": [{ flags: ["--filter", "nothing"], at: "" }],
  "list.limit": [{ flags: ["--limit", "1"], at: "" }],
  "list.cursor": [{ flags: ["--cursor", "zzz"], at: "" }],
  "list.resume": [{ flags: ["--resume"], at: "" }],

  "export.text": [narrow("--text nothing")],
  "export.matchCase": [narrow("--match-case", "--text", "pAiD"), narrow("--match-case")],
  "export.where": [narrow("--where value.status=LOST")],
  "export.key": [narrow("--key nothing")],
  "export.expression": [narrow("--expression value.total>1000")],
  "export.from": ["2100-01-01", "offset:1000", "group:nobody"].map((from) => narrow(`--from ${from}`)),
  "export.to": ["2000-01-01", "offset:0"].map((to) => narrow(`--to ${to}`)),
  "export.timeZone": [
    narrow("--time-zone Pacific/Chatham", "--expression", "value.placed = 2020-01-01T12:00:00"),
    narrow("--time-zone Pacific/Chatham"),
  ],
  "export.allowTrace": { provedIn: "test/cli/transfer.servers.ts" },

  "import.allowEvictions": { provedIn: "test/cli/transfer.servers.ts" },
  "import.allowExpiry": { provedIn: "test/cli/expiry.servers.ts" },
  "import.yes": { provedIn: "test/cli/transfer.servers.ts" },
  "import.replace": [{ flags: ["--replace"], isMet: (_, path) => path === "redis/1" }],
  "import.newTimestamps": [{ flags: ["--new-timestamps"] }],
  "import.resumeAt": [{ flags: ["--resume-at", "1_2"] }],
  "import.as": [{ flags: ["--as", "lines"] }],
};

/** The flags of a command that no call of an operation covers. `list` calls none for a whole profile. */
export const listOwnFlags = (command: CommandName): readonly string[] =>
  [...listFlags(command).keys()].filter(
    (flag) =>
      ["export", "list"].includes(command) ||
      !COMMANDS[command].operations.some((name) => flag in OPERATIONS[name].input),
  );

export const findFlagTrials = (command: CommandName, flag: string) =>
  FLAG_TRIALS[`${command}.${flag}`] ?? FLAG_TRIALS[flag];
