import type { ImportInput } from "../../../core/contract/transfer";
import { findInvisible } from "../../../core/input/invisible";
import { joinSentences, type Text, text } from "../../../core/text";
import { badLine } from "../../kit/transfer/lines";
import { CommandProblem } from "./arguments";
import { type CommandFileFacts, readCommands } from "./command-reader";
import { parseCommand } from "./commands";
import type { FileKeys } from "./file-keys";
import { KeySimulation } from "./key-simulation";
import type { ByteString } from "./split-line";
import type { ControlStep } from "./steps";

export interface CheckedCommands extends CommandFileFacts {
  readonly keys: FileKeys;
  /** The first line of each command, by its name. */
  readonly firstLines: ReadonlyMap<string, number>;
  /** The first line that selects each database. */
  readonly selections: ReadonlyMap<number, number>;
  /** The first line in which a comment seems to follow a command. */
  readonly commentLine: number | undefined;
  /** The first line with U+FFFD, which a program writes for bytes that it has lost. */
  readonly damagedLine: number | undefined;
  /** The first key whose name has a character that cannot be seen. */
  readonly invisible: { readonly line: number; readonly name: Text } | undefined;
}

/** The UTF-8 of the characters that come with text from web pages. Other bytes may belong to a binary name. */
const PASTED_CHARACTER = /\xc2\xa0|\xe2\x80[\x8b\x8e\x8f\xaf]|\xe3\x80\x80|\xef\xbb\xbf/;

const REPLACEMENT_CHARACTER = Buffer.from("\ufffd").toString("latin1");

/** Reads a whole file without a server. Rejects with the first bad line. @param db is selected at first */
export async function checkFile(input: ImportInput, db: number, signal: AbortSignal): Promise<CheckedCommands> {
  const check = new FileCheck(db);
  const facts = await readCommands(input, signal, (words, line) => {
    try {
      check.add(words, line);
    } catch (error) {
      if (!(error instanceof CommandProblem)) throw error;
      const hasComment = error.word > 0 && words.slice(error.word).some((word) => /^(?:#|\/\/|--)/.test(word));
      throw badLine(
        input,
        line,
        hasComment ? joinSentences(error.why, text("A comment needs its own line.")) : error.why,
      );
    }
  });
  const { simulation, firstLines, selections, commentLine, damagedLine, invisible, multiLine } = check;
  if (multiLine) throw badLine(input, multiLine, text("This MULTI has no EXEC. The file may be cut off."));
  return { ...facts, keys: simulation.keys, firstLines, selections, commentLine, damagedLine, invisible };
}

class FileCheck {
  readonly simulation = new KeySimulation(Date.now());
  readonly firstLines = new Map<string, number>();
  readonly selections = new Map<number, number>();
  commentLine: number | undefined;
  damagedLine: number | undefined;
  invisible: CheckedCommands["invisible"];
  /** where the open transaction begins */
  multiLine: number | undefined;
  private hasQuit = false;
  private steps = 0;

  constructor(private db: number) {}

  add(words: ByteString[], line: number): void {
    if (this.hasQuit) throw new CommandProblem(text("It follows QUIT or EXIT, where redis-cli would stop."));
    const { simulation, db } = this;
    const steps = parseCommand(words);
    this.note(words, line);
    const isVoid = steps.some(
      (step) => step.kind === "set" && step.condition === "allNew" && simulation.exists(db, step.key),
    );
    for (const step of steps) {
      this.steps++;
      if (!("key" in step)) this.control(step, line);
      else if (!isVoid) simulation.apply(db, step, this.steps);
    }
  }

  private note(words: readonly ByteString[], line: number): void {
    const name = words[0] as string;
    if (!this.firstLines.has(name)) this.firstLines.set(name, line);
    const pasted = !this.invisible && PASTED_CHARACTER.exec(words[1] ?? "");
    const found = pasted && findInvisible(Buffer.from(pasted[0], "latin1").toString());
    if (found) this.invisible = { line, name: found.name };
    for (let at = 1; at < words.length; at++) {
      const word = words[at] as string;
      if (word.includes(REPLACEMENT_CHARACTER)) this.damagedLine ??= line;
      if (at > 2 && at < words.length - 1 && (word === "#" || word === "//" || word === "--"))
        this.commentLine ??= line;
    }
  }

  private control(step: ControlStep, line: number): void {
    if (step.kind === "select") {
      this.db = step.db;
      if (!this.selections.has(step.db)) this.selections.set(step.db, line);
    } else if (step.kind === "quit") this.hasQuit = true;
    else if (step.kind !== "ignored") {
      const begins = step.kind === "multi";
      if (begins === !!this.multiLine) throw new CommandProblem(text("MULTI and EXEC must alternate."));
      this.multiLine = begins ? line : undefined;
    }
  }
}
