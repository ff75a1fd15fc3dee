// The text of a console. It alone decides where each line runs, so a saved file behaves the same in every window.
import { type Address, formatAddress, parseAddress, root } from "../../core/address";
import type { ConsoleLanguage, ConsoleLine, LineClass } from "../../core/contract/console";
import type { InputProblem } from "../../core/contract/edit";
import { joinSentences, type Text, text } from "../../core/text";
import { findSystem } from "../../systems/index";
import type { Observer } from "../observer";
import { findUncheckedBan } from "./unchecked-lines";

const TARGET = /^\s*#\s*target\s*:/i;
const NO_TARGET = text("This line has no target. Run “Redis: Select Console Target…”.");

export interface ScriptLine extends ConsoleLine {
  readonly kind: "target" | LineClass["kind"];
  /** The database of this line, or why it has none. */
  readonly target: Address | Text;
  /** Why the line cannot run. */
  readonly problem?: InputProblem;
  /** The hint for an unknown command that looks like a misspelled one. */
  readonly typo?: InputProblem;
}

type Connections = Pick<Observer, "connection" | "profiles">;

export const formatTargetLine = (target: Address): string => `# Target: ${formatAddress(target)}`;

/** Gives each line the target and the SELECT that are nearest above it. Contacts no server. */
export function parseScript(sessions: Connections, language: ConsoleLanguage, source: string): ScriptLine[] {
  let target: Address | Text = NO_TARGET;
  return source.split(/\r\n?|\n/).map((line, index) => {
    const parsed = TARGET.test(line) ? { kind: "target" as const } : language.classify(line);
    // A wrong target also ends the previous one, for which the lines below were not meant.
    if (parsed.kind === "target") target = parseTarget(sessions, line.replace(TARGET, ""));
    if (parsed.kind === "select" && "path" in target) target = { ...target, path: [parsed.database] };
    const problems = parsed.kind === "target" ? {} : findProblems(sessions, parsed, target);
    return { number: index + 1, text: line, kind: parsed.kind, target, ...problems };
  });
}

function findProblems(
  sessions: Connections,
  parsed: LineClass,
  target: Address | Text,
): Pick<ScriptLine, "problem" | "typo"> {
  if (parsed.kind === "refused") return { problem: parsed.problem };
  if (parsed.kind !== "unchecked" || !("path" in target)) return {};
  const { doubt, mayBeTypo } = parsed;
  const ban = findUncheckedBan(sessions, target);
  return {
    problem: ban && { ...doubt, message: joinSentences(doubt.message, ban) },
    typo: mayBeTypo ? doubt : undefined,
  };
}

function parseTarget(sessions: Connections, written: string): Address | Text {
  const address = parseAddress(written);
  if (!address || address.part || !/^(?:(?:0|[1-9]\d{0,8})\/?)?$/.test(address.path.join("/")))
    return text("The target must have the form cluster://PROFILE/CONNECTION/DATABASE.");
  const { profile, connection } = address;
  return (
    findDatabase(sessions, address) ??
    text("There is no Redis connection {0}. Run “Redis: Select Console Target…”.", `${profile}/${connection}`)
  );
}

/**
 * Returns the database of an address, or else its connection's default. The result is undefined if the connection has
 * no console.
 */
export function findDatabase(sessions: Connections, address: Address): Address | undefined {
  const connection = sessions.connection(address);
  const system = connection && findSystem(connection.system);
  if (!system?.loadConsole) return undefined;
  const top = root(address.profile, address.connection);
  // “Go to Key…” puts a bare name into the default database.
  const inner = address.path.length ? address : system.goTo[0]?.parse("key", top, connection?.values);
  return inner && "path" in inner ? { ...top, path: inner.path.slice(0, 1) } : top;
}
