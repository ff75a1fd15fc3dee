import * as v from "valibot";
import type { StoredSend } from "../../../connections/stored";
import { type Address, child, formatAddress, parseAddress, root } from "../../../core/address";
import { getOrCreate } from "../../../core/collections/group-by";
import type { SendHistory, SourceRecord } from "../../../core/contract/transfer";

/**
 * The oldest sends are forgotten beyond this number.
 * @limit Edits | Records that are remembered as sent again | the last {count} ranges of offsets
 */
const MAX_RANGES = 20_000;

const offset = v.pipe(v.string(), v.digits());
const storedSend = v.object({
  from: v.string(),
  to: v.string(),
  at: v.number(),
  offsets: v.array(v.tuple([offset, offset])),
  times: v.tuple([v.number(), v.number()]),
});

interface Send extends Omit<StoredSend, "offsets"> {
  offsets: [first: bigint, last: bigint][];
  times: [earliest: number, latest: number];
}

export interface LastSend {
  readonly at: number;
  readonly to: Address | undefined;
}

interface SendStore {
  load(): unknown;
  store(sends: readonly StoredSend[]): PromiseLike<void>;
}

/** Remembers which records were sent again, so that a second time does not go unnoticed. */
export class SentRecords {
  private readonly listeners = new Set<() => void>();
  private cached: { readonly stored: unknown; readonly byPartition: ReadonlyMap<string, readonly Send[]> } | undefined;

  constructor(private readonly state: SendStore) {}

  onDidChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** The last time that a record of this connection was sent to any topic. */
  findLast(connection: Address, record: SourceRecord): LastSend | undefined {
    const send = this.index()
      .get(formatPartition(connection, record))
      ?.findLast((one) => contains(one, record));
    return send && { at: send.at, to: parseAddress(send.to) };
  }

  /** The history for one plan and its continuations, as it is now. */
  openHistory(source: Address, target: Address): SendHistory {
    const known = this.index();
    const own = new Map<string, Send>();
    return {
      findSent: (record, topic) =>
        known
          .get(formatPartition(source, record))
          ?.findLast((send) => contains(send, record) && send.to === formatTopic(target, topic))?.at,
      add: (records, topic) => {
        const [at, to] = [Date.now(), formatTopic(target, topic)];
        for (const record of records) {
          const from = formatPartition(source, record);
          extend(
            getOrCreate(own, `${from} ${to}`, (): Send => ({ from, to, at, offsets: [], times: [at, 0] })),
            record,
          );
        }
        for (const send of own.values()) send.offsets = send.offsets.slice(-MAX_RANGES);
        this.save([...own.values()]);
      },
    };
  }

  /** Another window may have stored sends meanwhile, so they are read again. */
  private save(sends: readonly Send[]): void {
    const isReplaced = (old: StoredSend) =>
      sends.some(({ from, to, at }) => old.from === from && old.to === to && old.at === at);
    const all = [...parseSends(this.state.load()).filter((old) => !isReplaced(old)), ...sends.map(toStored)];
    const kept: StoredSend[] = [];
    let room = MAX_RANGES;
    for (const send of all.toReversed()) {
      if (room > 0) kept.push({ ...send, offsets: send.offsets.slice(-room) });
      room -= send.offsets.length;
    }
    void this.state.store(kept.reverse());
    for (const listener of this.listeners) listener();
  }

  private index(): ReadonlyMap<string, readonly Send[]> {
    const stored = this.state.load();
    if (!this.cached || this.cached.stored !== stored)
      this.cached = { stored, byPartition: Map.groupBy(parseSends(stored).map(fromStored), ({ from }) => from) };
    return this.cached.byPartition;
  }
}

const formatTopic = ({ profile, connection }: Address, topic: string, ...below: readonly string[]): string =>
  formatAddress(child(root(profile, connection), "topics", topic, ...below));

const formatPartition = (connection: Address, { topic, partition }: SourceRecord): string =>
  formatTopic(connection, topic, `${partition}`);

const parseSends = (stored: unknown): readonly StoredSend[] =>
  Array.isArray(stored) ? stored.filter((send) => v.is(storedSend, send)) : [];

const fromStored = ({ offsets, times, ...send }: StoredSend): Send => ({
  ...send,
  offsets: offsets.map(([first, last]) => [BigInt(first), BigInt(last)]),
  times: [...times],
});

function toStored({ offsets, times, ...send }: Send): StoredSend {
  const merged: Send["offsets"] = [];
  for (const [first, last] of offsets.toSorted(([one], [other]) => Number(one - other))) {
    const previous = merged.at(-1);
    if (!previous || first > previous[1] + 1n) merged.push([first, last]);
    else if (last > previous[1]) previous[1] = last;
  }
  return { ...send, offsets: merged.map(([first, last]) => [`${first}`, `${last}`]), times: [...times] };
}

/** A record without a known timestamp may have any up to the time of the send. */
function extend(send: Send, { offset, time }: SourceRecord): void {
  const last = send.offsets.at(-1);
  if (last?.[1] === offset - 1n) last[1] = offset;
  else send.offsets.push([offset, offset]);
  send.times = [Math.min(send.times[0], time ?? -1), Math.max(send.times[1], time ?? send.at)];
}

function contains({ offsets, times: [earliest, latest] }: Send, { offset, time }: SourceRecord): boolean {
  if (time !== undefined && (time < earliest || time > latest)) return false;
  let [low, high] = [0, offsets.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const [first, last] = offsets[middle] as Send["offsets"][number];
    if (offset < first) high = middle;
    else if (offset > last) low = middle + 1;
    else return true;
  }
  return false;
}
