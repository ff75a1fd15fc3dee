import { styleText } from "node:util";
import type { Environment } from "../../connections/profile";

/** The part of `process.stdout` and `process.stderr` that is used. */
export interface OutputStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(chunk: string | Uint8Array): unknown;
}

export type Style = "bold" | "dim" | "red" | "yellow" | "green" | "cyan";

/** One output stream, and what it can show. */
export class Channel {
  readonly isTerminal: boolean;
  /** false for a pipe, and for a terminal that cannot move its cursor */
  readonly isInteractive: boolean;
  private readonly hasColor: boolean;

  constructor(
    private readonly stream: OutputStream,
    { NO_COLOR, FORCE_COLOR, TERM }: Environment,
  ) {
    this.isTerminal = stream.isTTY === true;
    this.isInteractive = this.isTerminal && TERM !== "dumb";
    // As in Node, FORCE_COLOR takes precedence.
    this.hasColor = FORCE_COLOR === undefined ? this.isInteractive && !NO_COLOR : !/^(0|false)$/.test(FORCE_COLOR);
  }

  /** The columns of a line. A pipe has no limit, so nothing is truncated there. */
  get width(): number {
    return this.isTerminal ? this.stream.columns || 80 : Number.POSITIVE_INFINITY;
  }

  paint(style: Style | undefined, text: string): string {
    return style && text && this.hasColor ? styleText(style, text, { validateStream: false }) : text;
  }

  /** Writes without escaping. Text from outside must have gone through `shown`. */
  write(chunk: string | Uint8Array): void {
    if (chunk.length) this.stream.write(chunk);
  }

  writeLines(lines: readonly string[]): void {
    if (lines.length) this.write(`${lines.join("\n")}\n`);
  }
}

/** Results go to `out`. Progress, summaries, warnings and errors go to `err`, so that a pipe gets only data. */
export interface Terminal {
  readonly out: Channel;
  readonly err: Channel;
}

export const createTerminal = (stdout: OutputStream, stderr: OutputStream, environment: Environment): Terminal => ({
  out: new Channel(stdout, environment),
  err: new Channel(stderr, environment),
});

export const SEVERITY_STYLES = { error: "red", warning: "yellow", info: "cyan" } as const;
