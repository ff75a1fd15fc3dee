// The commands that failed on one server between two readings of its counters. Redis counts errors by command and by
// code, but not by both, so a code belongs to a command only where nothing else is left.
import type { FailedCommand } from "../../../core/contract/changes";
import type { OwnErrors } from "../client/own-errors";

interface CommandCounts {
  /** Errors while the command ran, such as WRONGTYPE. */
  failed: number;
  /** Errors before it ran, such as NOPERM or a wrong number of arguments. */
  rejected: number;
}

export interface NodeCounters {
  /** As `host:port`. */
  readonly node: string;
  /** It changes with each start of the server. */
  readonly runId: string;
  /** Milliseconds since 1970 by the local clock. */
  readonly readAt: number;
  readonly startedAt: number;
  /** By names such as `LPUSH` and `XGROUP CREATE`. Before Redis 7, they have no subcommand. */
  readonly commands: Readonly<Record<string, Readonly<CommandCounts & { calls: number }>>>;
  readonly codes: Readonly<Record<string, number>>;
  readonly own: OwnErrors;
}

/** Clients try these when they connect, and do without them. */
const PROBES = /^(?:CLIENT|CLUSTER|COMMAND|CONFIG|HELLO|INFO|READONLY|SENTINEL)(?: |$)/;
/** The errors by which a client learns that it must load a script, or that its group exists. */
const EXPECTED = { NOSCRIPT: ["EVALSHA", "EVALSHA_RO"], BUSYGROUP: ["XGROUP CREATE", "XGROUP"] } as const;
/** After these, a client sends the command again, to another node or later. Any command can get them. */
const RETRIED = ["MOVED", "ASK", "TRYAGAIN", "LOADING", "REDIRECT"];
/** The codes that are named. Others come from scripts, and may be stored data. */
const CODES = (
  "BUSY BUSYKEY CLUSTERDOWN CROSSSLOT ERR EXECABORT INVALIDOBJ MASTERDOWN MISCONF NOAUTH NOGROUP NOPERM NOREPLICAS " +
  "OOM READONLY UNBLOCKED WRONGPASS WRONGTYPE"
).split(" ");
const SCRIPTS = /^(?:EVAL|EVALSHA|FCALL)(?:_RO)?$/;
const COMMAND_NAME = /^[\w.: -]{1,60}$/;

/** `isWhole` is false if the counters were reset in between, so that earlier errors are unknown. */
export function subtractCounters(then: NodeCounters, now: NodeCounters): { failed: FailedCommand[]; isWhole: boolean } {
  const isWhole = then.runId === now.runId && !wasReset(then, now);
  const base = isWhole ? then : undefined;
  const commands = new Map<string, CommandCounts>();
  for (const [name, { failed, rejected }] of Object.entries(now.commands)) {
    const old = base?.commands[name];
    commands.set(name, { failed: failed - (old?.failed ?? 0), rejected: rejected - (old?.rejected ?? 0) });
  }
  const codes = new Map(Object.entries(now.codes).map(([code, count]) => [code, count - (base?.codes[code] ?? 0)]));
  const countCode = (code: string) => Math.max(0, codes.get(code) ?? 0);

  for (const [kind, total] of Object.entries(now.own)) {
    const [name = "", code = ""] = kind.split(" ");
    const count = Math.max(0, total - (then.own[kind] ?? 0));
    codes.set(code, countCode(code) - count);
    const sent = [...commands].filter(([other]) => other === name || other.startsWith(`${name} `));
    const order = RETRIED.includes(code) ? (["rejected"] as const) : (["failed", "rejected"] as const);
    deduct(
      sent.map(([, counts]) => counts),
      order,
      count,
    );
  }
  for (const [code, names] of Object.entries(EXPECTED))
    deduct(
      names.flatMap((name) => commands.get(name) ?? []),
      ["failed"],
      countCode(code),
    );

  // Each command may have got all the retried errors, so only what exceeds them is certain.
  const retried = RETRIED.reduce((sum, code) => sum + countCode(code), 0);
  const all = [...commands.values()].reduce((sum, { rejected }) => sum + rejected, 0);
  const left = [...commands].flatMap(([command, { failed, rejected }]) => {
    // A redirected command also aborts its transaction.
    const isRedirected = command === "EXEC" && retried > 0;
    const count = isRedirected ? 0 : failed + Math.max(0, rejected - retried);
    const isExact = !retried || !rejected || all <= retried || all === rejected;
    return count > 0 && !PROBES.test(command) && COMMAND_NAME.test(command) ? { command, count, isExact } : [];
  });
  const isAborted = (command: string) => command === "EXEC" && countCode("EXECABORT") > 0;
  const named = CODES.filter((code) => code !== "EXECABORT" && countCode(code) > 0);
  // An error in a script counts for its command and for the script, but only once for its code.
  const sumCounts = (some: typeof left) => some.reduce((sum, { count }) => sum + count, 0);
  const scripts = sumCounts(left.filter(({ command }) => SCRIPTS.test(command)));
  const errors = Math.max(scripts, sumCounts(left.filter(({ command }) => !isAborted(command))) - scripts);
  // Most clients cause ERR with a command that the server does not know, so it is named only if the others do not suffice.
  const specific = named.filter((code) => code !== "ERR");
  const likely = specific.reduce((sum, code) => sum + countCode(code), 0) >= errors ? specific : named;
  // A script's own code has no name here, so any other could be the wrong one.
  const hasOwnCode = [...codes.keys()].some((code) => countCode(code) > 0 && !isKnown(code));
  const listCodes = (command: string) =>
    isAborted(command) ? ["EXECABORT"] : hasOwnCode && SCRIPTS.test(command) ? [] : likely;
  return { failed: left.map((one) => ({ ...one, codes: listCodes(one.command) })), isWhole };
}

const isKnown = (code: string): boolean =>
  CODES.includes(code) || RETRIED.includes(code) || code in EXPECTED || code === "NOPROTO";

/** CONFIG RESETSTAT clears all counters, and then counts itself. */
const wasReset = (then: NodeCounters, now: NodeCounters): boolean =>
  Object.entries(then.commands).some(([name, old]) => {
    const own = now.commands[name];
    return !own || own.calls < old.calls || own.failed < old.failed || own.rejected < old.rejected;
  }) || Object.entries(then.codes).some(([code, count]) => (now.codes[code] ?? 0) < count);

/** Takes a number of errors from the first counters that have some. */
function deduct(all: readonly CommandCounts[], order: readonly (keyof CommandCounts)[], count: number): void {
  let left = count;
  for (const member of order)
    for (const counts of all) {
      const taken = Math.min(left, counts[member]);
      counts[member] -= taken;
      left -= taken;
    }
}
