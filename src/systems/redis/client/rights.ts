import type { Fact } from "../../../core/contract/fact";
import { hasCode, isFailure } from "../../../core/failure";
import { advise, type Text, text, verbatim } from "../../../core/text";
import { type Command, fullName } from "../allowed";
import type { Outcome } from "./client";
import type { ServerNode } from "./deployment";
import { PROBE_KEY } from "./hang-ups";
import { isKeyDenied } from "./refusals";
import { redirection } from "./replies";

const SCAN: Command = ["SCAN", "0", "COUNT", "1"];

/** The commands that browsing needs. They are tried, because only administrators can read a user's permissions. */
const TRIED: readonly Command[] = [
  SCAN,
  ["DBSIZE"],
  ["INFO", "keyspace"],
  ["TYPE", PROBE_KEY],
  ["PING"],
  ["PTTL", PROBE_KEY],
  ["MEMORY", "USAGE", PROBE_KEY],
  ["OBJECT", "IDLETIME", PROBE_KEY],
  ["GETRANGE", PROBE_KEY, "0", "0"],
  ["MGET", PROBE_KEY],
  ["HSCAN", PROBE_KEY, "0"],
  ["LRANGE", PROBE_KEY, "0", "0"],
  ["SSCAN", PROBE_KEY, "0"],
  ["ZRANGE", PROBE_KEY, "0", "0"],
  ["XRANGE", PROBE_KEY, "-", "+", "COUNT", "1"],
];

const ALLOWED = text("Commands that are allowed");
const DENIED = text("Commands that are denied");
const ABSENT = text("Commands that are absent");
const FAILED = text("Commands that failed");

function judgePermission(outcome: Outcome | undefined): Text {
  // These errors are about the key, so the command itself was accepted.
  if (!isFailure(outcome) || isKeyDenied(outcome) || redirection(outcome) || hasCode(outcome, "notFound"))
    return ALLOWED;
  if (outcome.code === "denied") return DENIED;
  return outcome.code === "unsupported" ? ABSENT : FAILED;
}

/** Rejects if the user may not list keys, which another user in the profile would fix. */
export async function tryCommands(node: ServerNode, db: number, signal: AbortSignal): Promise<readonly Fact[]> {
  const outcomes = await node.batch(db, TRIED, signal);
  const scan = outcomes[TRIED.indexOf(SCAN)];
  if (hasCode(scan, "denied")) throw scan;
  const facts: Fact[] = [];
  if (isFailure(scan))
    facts.push({
      label: text("Key listing"),
      value: advise(text("not available; use “Go to Key…”"), {
        outside: "not available; read a key by its full address",
      }),
    });
  if (outcomes.some(isKeyDenied))
    facts.push({ label: text("Key access"), value: text("limited to your user's key patterns") });
  const groups = Map.groupBy(TRIED, (command) => judgePermission(outcomes[TRIED.indexOf(command)]));
  for (const label of [ALLOWED, DENIED, ABSENT, FAILED]) {
    const commands = groups.get(label);
    if (commands) facts.push({ label, value: verbatim(commands.map(fullName).join(", ")) });
  }
  const failure = outcomes.find((outcome) => judgePermission(outcome) === FAILED);
  if (isFailure(failure)) facts.push({ label: text("First error"), value: failure.why ?? failure.what });
  return facts;
}

export async function mayBrowse(node: ServerNode, db: number, signal: AbortSignal): Promise<boolean> {
  return (await node.batch(db, TRIED, signal)).some((outcome) => judgePermission(outcome) === ALLOWED);
}
