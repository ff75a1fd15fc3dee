import { type Disposable, l10n, type OutputChannel, window } from "vscode";
import { type SentLog, sentLine } from "../core/contract/sent";
import type { Connection } from "../core/contract/system";
import { plural } from "../core/text";
import type { Sessions } from "../observer/sessions";
import { localize, reader } from "./localize";

/** milliseconds between updates */
const POLL_INTERVAL = 1_000;
/** lines in an output channel before it is cleared and starts again with the logged calls */
const MAX_LINES = 10_000;

/** Shows the requests of connections in output channels, one line per call, as they happen. */
export class SentView implements Disposable {
  private readonly outputs = new Map<string, SentOutput>();

  constructor(private readonly sessions: Sessions) {}

  show(connection: Connection): void {
    const name = `${connection.profile.name} › ${connection.name}`;
    const log = this.sessions.sent(connection);
    let output = this.outputs.get(name);
    if (output?.log !== log) {
      output?.dispose();
      output = new SentOutput(name, log);
      this.outputs.set(name, output);
    }
    output.show();
  }

  dispose(): void {
    for (const output of this.outputs.values()) output.dispose();
  }
}

class SentOutput implements Disposable {
  private readonly channel: OutputChannel;
  private readonly timer = setInterval(() => this.appendNew(), POLL_INTERVAL);
  /** the number of the last call that is shown */
  private last = 0;
  private lines = Number.POSITIVE_INFINITY;

  constructor(
    private readonly name: string,
    readonly log: SentLog,
  ) {
    this.channel = window.createOutputChannel(`Cluster Observer: ${name}`, "log");
  }

  show(): void {
    this.appendNew();
    this.channel.show(true);
  }

  dispose(): void {
    clearInterval(this.timer);
    this.channel.dispose();
  }

  private appendNew(): void {
    if (this.lines > MAX_LINES) {
      this.channel.replace(
        `${l10n.t("Requests sent to {0}: time, duration, bytes sent and received, server, operation and result. Names, values and secrets are never logged.", this.name)}\n`,
      );
      this.lines = 0;
      this.last = 0;
    }
    if (this.log.total === this.last) return;
    const calls = this.log.after(this.last);
    const lost = this.log.total - this.last - calls.length;
    const lines = calls.map((call) => sentLine(call, reader()));
    if (lost > 0)
      lines.unshift(
        localize(
          plural(
            lost,
            "… 1 earlier request is no longer in the log.",
            "… {0} earlier requests are no longer in the log.",
          ),
        ),
      );
    this.channel.append(`${lines.join("\n")}\n`);
    this.last = this.log.total;
    this.lines += lines.length;
  }
}
