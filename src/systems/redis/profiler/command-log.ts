import type { Gap } from "../../../core/contract/coverage";
import { count, size, text } from "../../../core/text";
import { type LogKind, type Received, ReceivedLog } from "../channels/received-log";
import type { MonitorLine } from "./monitor-line";

export interface LoggedCommand extends MonitorLine, Received {
  /** only in a cluster */
  readonly node: string | undefined;
  readonly clientName?: string;
}

/** @limit Views | Redis profiler: commands kept | the newest {count} */
const MAX_COMMANDS = 50_000;
/** @limit Views | Redis profiler: commands kept, together | {size} */
const MAX_BYTES = 32 * 1024 * 1024;

const COMMANDS: LogKind<LoggedCommand> = {
  maxEntries: MAX_COMMANDS,
  maxBytes: MAX_BYTES,
  weigh: ({ client, quoted }) => client.length + quoted.length,
  dropped: text(
    "They were dropped before this search read them: the limit is {0} commands or {1}.",
    count(MAX_COMMANDS),
    size(MAX_BYTES),
  ),
  describeMissed: (from, to) =>
    to ? text("Commands between {0} and {1} were missed.", from, to) : text("The profiler is off since {0}.", from),
  describeProgress: (received, since) => text("Commands received: {0}, since {1}", count(received), since),
};

/** The newest commands that a profiler has received. */
export class CommandLog extends ReceivedLog<LoggedCommand> {
  /** the nodes of a cluster that the latest run could not monitor */
  missingNodes: readonly Gap[] = [];

  constructor() {
    super(COMMANDS);
  }

  override get gaps(): readonly Gap[] {
    return [...this.missingNodes, ...super.gaps];
  }

  add({ time, database, client, quoted, isCut }: MonitorLine, node: string | undefined, clientName?: string): void {
    this.append({ number: this.end, time, database, client, quoted, isCut, node, clientName });
  }
}
