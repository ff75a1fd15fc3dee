// Reads the part of a container's log around one moment. A log may hold any secret, so only Show Log calls this.
import type { IncomingMessage } from "node:http";
import { stripVTControlCharacters } from "node:util";
import { shown } from "../../core/bytes";
import { Failure, hasCode } from "../../core/failure";
import { text } from "../../core/text";
import type { ContainerEngine } from "./engine";
import type { EngineClock } from "./engine-clock";
import { FrameReader, STANDARD_OUTPUT } from "./relay/frames";

export interface LogLine {
  /** In milliseconds since 1970. Podman may give whole seconds. */
  readonly at: number;
  /** It has no control characters. */
  readonly text: string;
}

export interface LogExcerpt {
  readonly lines: readonly LogLine[];
  /** The number of lines up to the wanted moment. */
  readonly linesBefore: number;
  readonly lacksEarlier: boolean;
  readonly lacksLater: boolean;
}

export const MAX_LINES_BEFORE = 2_000;
export const MAX_LINES_AFTER = 500;
const MAX_LINE_BYTES = 4_000;
const MAX_READ_BYTES = 32 * 1024 * 1024;
/** How far before the moment a long log is read. */
const LEAD_MS = 60_000;
/** A moment needs this many lines before it to be understood, about as many as a long traceback has. */
const MIN_LINES_BEFORE = 200;
/** The engine may stamp a program's last words just after its exit. */
const SLACK_MS = 100;

/** Both engines apply `tail` before `until`, so an earlier moment can be reached only by reading forwards from `since`. */
export async function readLog(
  engine: ContainerEngine,
  id: string,
  at: number,
  signal: AbortSignal,
): Promise<LogExcerpt> {
  await engine.list(signal);
  const status = await engine.readStatus(id, signal);
  if (!status) throw new Failure({ code: "notFound", what: text("This container was removed, and its log with it.") });
  if (!status.hasLog) throw noLog();
  const { clock } = engine;
  const read = (range: Readonly<Record<string, string>>) =>
    engine.request(signal, async (client, inner) => {
      const query = { stdout: "1", stderr: "1", timestamps: "1", ...range };
      const response = await client.open({ name: "log", id, query }, inner).catch((error: unknown) => {
        // Other drivers cannot be read either if Docker's cache of their logs is turned off.
        throw hasCode(error, "unsupported") ? noLog() : error;
      });
      return collectLines(response, status.hasTerminal, at + SLACK_MS, clock);
    });
  const end = await read({ tail: `${MAX_LINES_BEFORE}` });
  if (end.total < MAX_LINES_BEFORE) return end;
  const excerpt = end.linesBefore >= MIN_LINES_BEFORE ? end : await read({ since: clock.formatSince(at - LEAD_MS) });
  return { ...excerpt, lacksEarlier: true };
}

const noLog = (): Failure =>
  new Failure({
    code: "unsupported",
    what: text("This container keeps no log that can be read."),
    fix: text("Give it another logging driver, such as “{0}”, and create it again.", "json-file"),
  });

async function collectLines(
  response: IncomingMessage,
  hasTerminal: boolean,
  moment: number,
  clock: EngineClock,
): Promise<LogExcerpt & { readonly total: number }> {
  let before: LogLine[] = [];
  const after: LogLine[] = [];
  let total = 0;
  const splitter = new LineSplitter(clock, (line) => {
    total++;
    if (after.length || line.at > moment) after.push(line);
    else if (before.push(line) > 2 * MAX_LINES_BEFORE) before = before.slice(-MAX_LINES_BEFORE);
  });
  const frames = new FrameReader((stream, bytes) => splitter.push(stream, bytes));
  let size = 0;
  let isCut = false;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    if (hasTerminal) splitter.push(STANDARD_OUTPUT, chunk);
    else frames.push(chunk);
    size += chunk.length;
    // The end of the log is read whole, since its number of lines tells whether there are earlier ones.
    isCut = size > MAX_READ_BYTES || (after.length > MAX_LINES_AFTER && total > MAX_LINES_BEFORE);
    if (isCut) break;
  }
  if (!isCut) splitter.end();
  const kept = before.slice(-MAX_LINES_BEFORE);
  return {
    lines: [...kept, ...after.slice(0, MAX_LINES_AFTER)],
    linesBefore: kept.length,
    lacksEarlier: total - after.length > kept.length,
    lacksLater: isCut || after.length > MAX_LINES_AFTER,
    total,
  };
}

/** Splits standard output and standard error separately, since a frame of one may fall within a line of the other. */
class LineSplitter {
  private readonly unfinished = new Map<number, Buffer>();
  private lastAt = 0;

  constructor(
    private readonly clock: EngineClock,
    private readonly take: (line: LogLine) => void,
  ) {}

  push(stream: number, bytes: Buffer): void {
    for (let start = 0; start < bytes.length;) {
      const newline = bytes.indexOf(0x0a, start);
      const end = newline < 0 ? bytes.length : newline;
      const begun = this.unfinished.get(stream) ?? Buffer.alloc(0);
      const length = Math.min(begun.length + end - start, MAX_LINE_BYTES + 1);
      this.unfinished.set(stream, Buffer.concat([begun, bytes.subarray(start, end)], length));
      if (newline >= 0) this.finish(stream);
      start = end + 1;
    }
  }

  end(): void {
    for (const stream of this.unfinished.keys()) this.finish(stream);
  }

  private finish(stream: number): void {
    const bytes = this.unfinished.get(stream) ?? Buffer.alloc(0);
    this.unfinished.delete(stream);
    const line = bytes.toString();
    const [stamp = ""] = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d) ?/.exec(line) ?? [];
    this.lastAt = this.clock.parse(stamp.trim()) || this.lastAt;
    const plain = stripVTControlCharacters(line.slice(stamp.length)).trimEnd().replaceAll("\t", "    ");
    this.take({ at: this.lastAt, text: shown(bytes.length > MAX_LINE_BYTES ? `${plain}…` : plain) });
  }
}
