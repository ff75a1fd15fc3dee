import { isFailure } from "../../../core/failure";
import type { Command } from "../allowed";
import { type Client, type Outcome, TIME } from "./client";
import type { Scanned } from "./replies";

/** A server that has ever responded faster than this is near, so that larger steps would gain little. */
const MIN_DISTANT_MS = 5;
/** The calls that must have been slow. The first ones of a process also wait for their code to be compiled. */
const MIN_SLOW_CALLS = 2;
/** How long plain round trips are tried before the link counts as slow. A busy process also makes calls slow. */
const MAX_PROBING_MS = 40;

/**
 * Measures what SCAN costs a distant server, by sending TIME before and after it in the same packet. Our own clock
 * could not tell a few milliseconds of work from the jitter of the link.
 */
export class ScanTimer {
  private slowCalls = 0;
  private probedMs = 0;
  private isNear = false;
  /** TIME is not sent again after a failure, since the server logs each refusal. */
  private hasClock = true;

  async scan(client: Client, command: Command, signal: AbortSignal): Promise<Scanned> {
    const seemsDistant = this.slowCalls >= MIN_SLOW_CALLS;
    if (seemsDistant) await this.probe(client, signal);
    const sentAt = performance.now();
    const scanned = await (seemsDistant && !this.isNear
      ? this.measure(client, command, signal)
      : client.scan(command, signal));
    const serverMs = typeof scanned.serverMs === "number" ? scanned.serverMs : 0;
    const travelMs = performance.now() - sentAt - serverMs;
    // A negative time shows that the server's clock has jumped.
    if (travelMs >= 0 && travelMs < MIN_DISTANT_MS) this.isNear = true;
    // A keyspace that fits into one call needs no measuring.
    else if (scanned.cursor !== "0") this.slowCalls++;
    return scanned;
  }

  private async probe(client: Client, signal: AbortSignal): Promise<void> {
    while (!this.isNear && this.hasClock && this.probedMs < MAX_PROBING_MS) {
      const sentAt = performance.now();
      const [time] = await client.batch([TIME], signal);
      const ms = performance.now() - sentAt;
      // One stall of our own must not decide.
      this.probedMs += Math.min(ms, MAX_PROBING_MS / 2);
      this.isNear ||= ms < MIN_DISTANT_MS;
      this.hasClock = !Number.isNaN(parseTime(time));
    }
  }

  private async measure(client: Client, command: Command, signal: AbortSignal): Promise<Scanned> {
    if (!this.hasClock) return Object.assign(await client.scan(command, signal), { serverMs: "unknown" as const });
    const [before, scanned, after] = await client.scanTimed(command, signal);
    if (isFailure(scanned)) throw scanned;
    const serverMs = parseTime(after) - parseTime(before);
    this.hasClock = !Number.isNaN(serverMs);
    return Object.assign(scanned, { serverMs: serverMs > 0 ? serverMs : ("unknown" as const) });
  }
}

/** The response to TIME in milliseconds, or NaN for any other. */
const parseTime = (outcome: Outcome | undefined): number =>
  Array.isArray(outcome) ? Number(outcome[0]) * 1_000 + Number(outcome[1]) / 1_000 : Number.NaN;
