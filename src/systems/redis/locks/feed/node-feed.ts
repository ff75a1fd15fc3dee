import type { KeyReading } from "../../../../core/contract/lock-feed";
import { withDeadline } from "../../../../core/deadline";
import { text } from "../../../../core/text";
import type { ServerNode } from "../../client/deployment";
import { roleIn } from "../../client/identity";
import { arrayIn, pairsIn, textIn } from "../../client/replies";
import { getExactTime } from "../../profiler/monitor-line";
import { NodeMonitor } from "../../profiler/node-monitor";
import type { ClockOffsets } from "./clock-offsets";
import { type LineGroup, LineGrouper } from "./line-groups";
import { StateReader } from "./state-reader";

const CLOCK_SAMPLES = 3;
const SELECT = /^"select" /i;

/** The line groups of one server, with times by our clock. */
export class NodeFeed {
  readonly monitor: NodeMonitor;
  /** The time of the last group or marker. It never decreases, even if the server's clock is set back. */
  readUntil = 0;
  /** The time of the last SELECT. A new primary sends one before its first replicated write. */
  selectedAt = 0;
  private offset: number | undefined;
  private readonly reader: StateReader;

  constructor(
    readonly node: ServerNode,
    private readonly home: number,
    private readonly timeout: () => number,
    pass: (group: LineGroup, at: number) => void,
  ) {
    this.reader = new StateReader(node);
    const grouper = new LineGrouper((group) => pass(group, this.advance(getExactTime(group.head))));
    this.monitor = new NodeMonitor(
      { node, home },
      (line, clientName, isOwn, isMarker) => {
        if (this.offset !== undefined && SELECT.test(line.quoted)) this.selectedAt = getExactTime(line) + this.offset;
        if (isMarker) grouper.close();
        else grouper.take(line, clientName, isOwn);
      },
      "recording",
    );
  }

  async start(offsets: ClockOffsets, signal: AbortSignal): Promise<void> {
    await this.monitor.start(signal);
    await this.hasEvicted(signal);
    let [min, max, time] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY, 0];
    for (let sample = 0; sample < CLOCK_SAMPLES; sample++) {
      const sentAt = Date.now();
      time = await this.mark(signal).catch((error: unknown) => {
        throw this.monitor.pingRefusal ?? error;
      });
      // Our clock is rounded down.
      [min, max] = [Math.max(min, sentAt - time), Math.min(max, Date.now() + 1 - time)];
    }
    this.offset = offsets.choose({ min, max });
    this.advance(time);
  }

  /** Resolves once all that the server has run so far has been passed on. */
  async catchUp(signal: AbortSignal): Promise<void> {
    this.advance(await this.mark(signal));
  }

  /** Reads keys, and resolves once the commands that the server has run before are passed on. */
  async readKeys(
    db: number,
    keys: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly Pick<KeyReading, "key" | "found" | "from" | "at">[]> {
    const { readUntil: before, offset = 0 } = this;
    const { from, at, states } = await this.reader.readKeys(db, keys, signal);
    if (states.length) await this.catchUp(signal);
    const period = from && at ? { from: from + offset, at: at + offset } : { from: before, at: this.readUntil };
    return states.map((state) => ({ ...state, ...period }));
  }

  hasEvicted(signal: AbortSignal): Promise<boolean> {
    return this.reader.hasEvicted(this.home, signal);
  }

  /** False if the server does not say. */
  async isReplica(signal: AbortSignal): Promise<boolean> {
    const role = await this.monitor.ask(["ROLE"], signal);
    if (role) return roleIn(role).replica === true;
    const facts = pairsIn(arrayIn((await this.monitor.ask(["HELLO", "2"], signal)) ?? []));
    return facts.some(([name, value]) => textIn(name) === "role" && textIn(value) !== "master");
  }

  private mark(signal: AbortSignal): Promise<number> {
    return withDeadline(text("Redis at {0}", this.node.hostPort), this.timeout(), signal, (inner) =>
      this.monitor.catchUp(inner),
    );
  }

  private advance(serverTime: number): number {
    if (this.offset !== undefined) this.readUntil = Math.max(this.readUntil, serverTime + this.offset);
    return this.readUntil;
  }
}
