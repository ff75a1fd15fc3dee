import { formatJsonLine, printJsonLines } from "./json-lines";
import type { Terminal } from "./terminal";

/** Prints a result as `--json` or `--jsonl` while its rows arrive. They must be its first member. */
export class JsonRows {
  private readonly head: string;
  private hasRows = false;

  constructor(
    member: string,
    private readonly isLines: boolean,
    private readonly terminal: Terminal,
  ) {
    this.head = `{"${member}":[`;
  }

  add(rows: readonly unknown[]): void {
    const { terminal } = this;
    if (this.isLines) printJsonLines(rows, terminal);
    else if (rows.length) {
      terminal.out.write(this.hasRows ? "," : this.head);
      terminal.out.write(formatJsonLine({ rows }).subarray('{"rows":['.length, -"]}\n".length));
      this.hasRows = true;
    }
  }

  /** @param result with an empty list of rows */
  end(result: object): void {
    if (!this.isLines) this.terminal.out.write(formatJsonLine(result).subarray(this.hasRows ? this.head.length : 0));
  }
}
