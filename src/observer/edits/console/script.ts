// The text of a console. It alone decides where each line runs, so a saved file behaves the same in every window.
import { type Address, formatAddress, parseAddress, root } from "../../../core/address";
import type { ConsoleLanguage, ConsoleLine, LineClass } from "../../../core/contract/console";
import type { InputProblem } from "../../../core/contract/edit";
import { joinSentences, type Text, text } from "../../../core/text";
import { findSystem } from "../../../systems/index";
import type { Observer } from "../../observer";

const TARGET = /^\s*#\s*target\s*:/i;
const NO_TARGET = text("This line has no target. Run “Redis: Select Console Target…”.");

export interface ScriptLine extends ConsoleLine {
  /** A "continued" line belongs to the command above it, whose quoted argument spans lines. */
  readonly kind: "target" | "continued" | LineClass["kind"];
  /** The database of this line, or why it has none. */
  readonly target: Address | Text;
  /** Why the line cannot run. */
  readonly problem?: InputProblem;
  /** The hint for an unknown command that looks like a misspelled one. */
  readonly typo?: InputProblem;
}

type Connections = Pick<Observer, "connection" | "profiles">;

export const formatTargetLine = (target: Address): string => `# Target: ${formatAddress(target)}`;

/**
 * Gives each line the target and the SELECT that are nearest above it. Contacts no server. The result has an element
 * for each line of the source. A command of several lines is whole in its first, with LF between them.
 */
export function parseScript(sessions: Connections, language: ConsoleLanguage, source: string): ScriptLine[] {
  const lines = source.split(/\r\n?|\n/);
  const parsedLines: ScriptLine[] = [];
  let target: Address | Text = NO_TARGET;
  while (parsedLines.length < lines.length) {
    const first = parsedLines.length;
    // A stray quote must not hide a target, or the lines below would run at the previous one.
    const last = language.findLastLine(lines, first, isTarget);
    const [head = "", ...rest] = lines.slice(first, last + 1);
    const line = [head, ...rest].join("\n");
    const parsed = isTarget(head) ? { kind: "target" as const } : language.classify(line);
    // A wrong target also ends the previous one, for which the lines below were not meant.
    if (parsed.kind === "target") target = parseTarget(sessions, line.replace(TARGET, ""));
    if (parsed.kind === "select" && "path" in target) target = { ...target, path: [parsed.database] };
    const problems = parsed.kind === "target" ? {} : findProblems(sessions, parsed, target);
    parsedLines.push({ number: first + 1, text: line, kind: parsed.kind, target, ...problems });
    for (const part of rest)
      parsedLines.push({ number: parsedLines.length + 1, text: part, kind: "continued", target });
  }
  return parsedLines;
}

const isTarget = (line: string): boolean => TARGET.test(line);

/**
 * The commands and other lines of a selection. A command of which only some lines are selected is refused.
 * @param isSelected Takes the index of a line, from 0.
 */
export function selectLines(lines: readonly ScriptLine[], isSelected: (index: number) => boolean): ScriptLine[] {
  return lines.flatMap((line, first) => {
    if (line.kind === "continued") return [];
    const indexes = [first];
    while (lines[first + indexes.length]?.kind === "continued") indexes.push(first + indexes.length);
    if (indexes.every(isSelected)) return [line];
    if (!indexes.some(isSelected)) return [];
    const message = text(
      "A quoted argument spans lines {0} to {1}. Select all of them.",
      `${line.number}`,
      `${first + indexes.length}`,
    );
    return [{ ...line, kind: "refused", problem: { offset: 0, length: 0, message } }];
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

/** Returns why scripts and other unchecked commands may not run at a target, or undefined if they may. */
export function findUncheckedBan({ profiles }: Pick<Observer, "profiles">, target: Address): Text | undefined {
  const profile = profiles.byId(target.profile);
  if (profile?.production) return text("Scripts and unknown commands never run in a production profile.");
  return profile?.access === "edit"
    ? undefined
    : text("Scripts and unknown commands need a profile that allows edits.");
}
