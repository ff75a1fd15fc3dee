import type { Missing } from "../../../core/contract/lag";
import { type Failure, isFailure, orFailure } from "../../../core/failure";
import { advise, count, size, type Text, text } from "../../../core/text";
import { LONG_NAME } from "../../kit/names/name-tree";
import type { Command } from "../allowed";
import type { Opened } from "../client/connect";
import { readKeyTypes, type ServerNode } from "../client/deployment";
import { isRefusal } from "../client/refusals";
import { type Scanned, serverMessage } from "../client/replies";
import { sendScan, type WalkPart } from "../keys/key-walk";
import { type ScanGaps, ScanRounds } from "../keys/scan-rounds";
import { type StreamKey, streamKey } from "../keys/target";

const MAX_STREAMS = 5_000;

const OTHER_STREAMS = text("Other streams");

/** Finds the streams of a connection in bounded steps, without touching any key. */
export class StreamDiscovery {
  readonly streams = new Map<string, StreamKey>();
  private readonly rounds: ScanRounds;
  /** false before Redis 6 */
  private hasScanType = true;

  constructor(opened: Opened) {
    this.rounds = new ScanRounds(opened, {
      send: (...request) => this.scanStreams(...request),
      take: (db, keys, gaps) => {
        for (const key of keys.toArray()) this.add(gaps, db, key);
      },
      explain: failureText,
    });
  }

  /** Continues the scan, and returns what it has not covered. */
  async step(signal: AbortSignal): Promise<readonly Missing[]> {
    return (await this.rounds.step(signal)).map((why) => ({ what: OTHER_STREAMS, why }));
  }

  private async scanStreams(part: WalkPart, command: Command, signal: AbortSignal): Promise<Scanned> {
    if (this.hasScanType) {
      const step = await sendScan(part, [...command, "TYPE", "stream"], signal).catch(orFailure(signal));
      if (!isFailure(step)) return step;
      if (!/syntax error/i.test(serverMessage(step))) throw step;
      this.hasScanType = false;
    }
    const { cursor, items } = await sendScan(part, command, signal);
    return { cursor, items: await streamsAmong(part.node, part.db, items, signal) };
  }

  private add(gaps: ScanGaps, db: number, key: Buffer): void {
    if (key.length >= LONG_NAME) {
      gaps.set(
        "long",
        text("Names of {0} or more are truncated, and their keys cannot be opened here.", size(LONG_NAME)),
      );
      return;
    }
    const stream = streamKey(db, Buffer.from(key));
    if (this.streams.size < MAX_STREAMS) this.streams.set(stream.id, stream);
    else if (!this.streams.has(stream.id))
      gaps.set(
        "many",
        advise(text("Only {0} streams are read. To add one, use “Consumer Lag” on its row.", count(MAX_STREAMS)), {
          outside: "Only {0} streams are read. To add one, give the address of the stream.",
        }),
      );
  }
}

async function streamsAmong(node: ServerNode, db: number, keys: readonly Buffer[], signal: AbortSignal) {
  const types = await readKeyTypes(node, db, keys, signal);
  return keys.filter((_, index) => {
    const type = types[index];
    if (isFailure(type)) throw type;
    return type === "stream";
  });
}

const failureText = (failure: Failure): Text =>
  isRefusal(failure)
    ? advise(text("{0} To add a stream, use “Consumer Lag” on its row.", failure.what), {
        outside: "{0} To add a stream, give the address of the stream.",
      })
    : failure.what;
