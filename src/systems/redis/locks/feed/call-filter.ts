import type { FeedSink, Words } from "../../../../core/contract/lock-feed";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { type MonitorLine, splitWords } from "../../profiler/monitor-line";
import { isSharedAddress } from "../../profiler/own-requests";
import { MAX_WORD_BYTES } from "../../profiler/word-cutter";
import { type LineGroup, MAX_GROUP_WEIGHT, readCommand, weighLine } from "./line-groups";

/** A slice keeps its whole line in memory, so the words of a longer line are copied. */
const MAX_SHARED_BYTES = 512;
/** These commands may change a lock that is not their first argument. */
const WRITES_SEVERAL: ReadonlySet<string> = new Set(["DEL", "UNLINK", "MSET", "RENAME", "RENAMENX"]);

export interface CallOrigin {
  readonly master: string;
  readonly node?: string;
  /** Undefined for a database that does not belong to this master. */
  nameDatabase(database: number): string | undefined;
}

/** Turns the line groups of one server into the calls that a sink wants. Most other lines are never split. */
export class CallFilter {
  /** what is wanted of the earlier parts of a long script or transaction */
  private carried:
    | { readonly group: LineGroup; readonly at: number; readonly lines: readonly MonitorLine[] }
    | undefined;

  constructor(
    private readonly origin: CallOrigin,
    private readonly sink: FeedSink,
  ) {}

  /** Throws a `Failure` for commands on locks whose script is unknown. */
  take(group: LineGroup, at: number): void {
    const { carried } = this;
    const { head, inner, hasMore } = group;
    const isContinued = carried?.group.head === head;
    this.carried = undefined;
    if (carried && !isContinued) this.passInner(carried.group, carried.at, carried.lines);
    if (!inner) {
      if (this.isWanted(head)) this.pass(group, at, head.database);
    } else if (hasMore || isContinued) {
      const lines = this.keepWantedKeys(group, isContinued ? [...carried.lines, ...inner] : inner);
      const hasRoom = lines.reduce((sum, line) => sum + weighLine(line), 0) < 4 * MAX_GROUP_WEIGHT;
      // If even these are too many, they become several calls. The last key stays whole, as in GET and then DEL.
      const last = readFirstArgument(lines.at(-1) ?? head);
      const end = !hasMore
        ? lines.length
        : hasRoom
          ? 0
          : lines.findLastIndex((line) => readFirstArgument(line) !== last) + 1 || lines.length;
      this.passInner(group, at, lines.slice(0, end));
      if (hasMore) this.carried = { group, at, lines: lines.slice(end) };
    } else if (this.isWantedScript(group) || inner.some((line) => this.isWanted(line)))
      this.passInner(group, at, inner);
  }

  private isWantedScript({ kind, head }: LineGroup): boolean {
    // Its source is not passed, since reading that would split the line.
    return kind === "script" && this.sink.wants(readCommand(head), "", (word) => hasArgument(head, word));
  }

  private keepWantedKeys(group: LineGroup, lines: readonly MonitorLine[]): readonly MonitorLine[] {
    const keys = new Set(lines.filter((line) => this.isWanted(line)).map(readFirstArgument));
    if (this.isWantedScript(group)) for (const word of toWords(group.head)) keys.add(word);
    return keys.size ? lines.filter((line) => keys.has(readFirstArgument(line))) : [];
  }

  private isWanted(line: MonitorLine): boolean {
    const command = readCommand(line);
    const hasWord = (word: string) => hasArgument(line, word);
    if (this.sink.wants(command, readFirstArgument(line), hasWord)) return true;
    if (!WRITES_SEVERAL.has(command)) return false;
    return splitWords(line).some((key, index) => index > 1 && this.sink.wants(command, cutWord(key), hasWord));
  }

  /** A call has one database, but a script or transaction can select others. */
  private passInner(group: LineGroup, at: number, lines: readonly MonitorLine[]): void {
    for (const [database, own] of Map.groupBy(lines, (line) => line.database))
      this.pass(group, at, database, own.map(toWords));
  }

  private pass({ kind, head, clientName }: LineGroup, at: number, db: number, inner?: readonly Words[]): void {
    const database = this.origin.nameDatabase(db);
    if (database === undefined) return;
    const { master, node } = this.origin;
    if (kind === "orphan") throw unknownScript(master);
    const address = isSharedAddress(head.client) ? undefined : detach(head.client, head);
    const words = kind === "transaction" ? ["EXEC"] : toWords(head);
    this.sink.take({ kind: "call", at, master, database, caller: { address, node, name: clientName }, words, inner });
  }
}

const cutWord = (word: string): string => word.slice(0, MAX_WORD_BYTES);

const detach = (word: string, { quoted }: MonitorLine): string =>
  quoted.length > MAX_SHARED_BYTES ? Buffer.from(cutWord(word), "latin1").toString("latin1") : word;

function toWords(line: MonitorLine): Words {
  const words = splitWords(line).map((word, index) => (index ? detach(word, line) : word.toUpperCase()));
  // The beginning of a key could be the name of another one.
  return line.isCut ? words.slice(0, -1) : words;
}

function readFirstArgument(line: MonitorLine): string {
  const { quoted } = line;
  const start = quoted.indexOf('"', 1) + '" "'.length;
  const word = quoted.slice(start, quoted.indexOf('"', start));
  return cutWord(word.includes("\\") ? (splitWords(line)[1] ?? "") : word);
}

/** @param word letters or digits. Quotes within an argument are escaped, so a part of one cannot match. */
const hasArgument = ({ quoted }: MonitorLine, word: string): boolean =>
  quoted.toLowerCase().includes(` "${word.toLowerCase()}"`);

const unknownScript = (master: string): Failure =>
  new Failure({
    code: "unsupported",
    what: text("{0} does not report who called a script that uses a lock.", master),
    fix: text("To record locks that use FCALL, upgrade to Redis 7.0.6 or later."),
  });
