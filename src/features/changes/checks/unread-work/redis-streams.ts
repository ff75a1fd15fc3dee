import type { Address } from "../../../../core/address";
import type { ItemState } from "../../../../core/contract/changes";
import type { StreamsSample } from "../../../../core/contract/queue-progress";
import { gap, uniteGaps } from "../../../../core/coverage";
import { inSlices, TimeSlice } from "../../../../core/deadline";
import { count, text } from "../../../../core/text";
import type { Consumption } from "../../consumption";
import type { Finding } from "../../finding";
import type { ChangesHost } from "../../host";
import {
  describeStreamRun,
  isStreamStillBehind,
  judgeStreamRun,
  listStreamRuns,
} from "../../rules/unread-work/stream-groups";
import type { Check, CheckedComparison, CheckResult, Recheck } from "../check";

/** Streams of the mark, and new ones. */
const MAX_STREAMS = 1_000;
const TOO_MANY = gap(text("Only the groups of {0} streams were checked.", count(MAX_STREAMS)));
const NOT_READ = gap(text("The groups of streams are checked only where values are read."));

type Streams = Pick<StreamsSample, "gaps"> & { readonly addresses: readonly Address[] };

/** What the groups of Redis streams have acknowledged, and what they have left. */
export const redisStreams: Check = {
  async start(host, mark, signal) {
    if (!host.findSystem(mark.address)?.offers?.lag?.kinds.includes("stream"))
      return async () => ({ findings: [], applied: [] });
    const streams = await inSlices(
      findStreams(mark.listMarked("stream"), ({ state }) => state),
      signal,
    );
    const marked = await readStreams(host, streams, signal);
    return (comparison) => checkStreams(host, marked, comparison);
  },
};

export const recheckStream: Recheck = async (finding, { host, items, signal }) => {
  if (finding.symptom?.streamGroup === undefined) return undefined;
  const wanted = new Set(finding.items.map(({ address }) => toId(address)));
  const own = findStreams(items, ({ address, after }) => (wanted.has(toId(address)) ? after : undefined));
  const { streams, gaps } = await readStreams(host, await inSlices(own, signal), signal);
  const verdicts = streams.map((stream) => isStreamStillBehind(finding, stream));
  if (verdicts.includes(true)) return true;
  return gaps.length || verdicts.includes(undefined) ? undefined : false;
};

const toId = ({ path }: Address): string => path.join("/");

/** Reading the groups of a stream leaves the same trace as reading its value, so only such streams are returned. */
function* findStreams<Item extends { readonly address: Address }>(
  items: Iterable<Item>,
  getState: (item: Item) => ItemState | undefined,
): Generator<void, Streams> {
  const addresses: Address[] = [];
  let gaps: Streams["gaps"] = [];
  let steps = 0;
  for (const item of items) {
    if (++steps % 1_000 === 0) yield;
    const state = getState(item);
    if (state?.type !== "stream") continue;
    if (addresses.length === MAX_STREAMS) return { addresses, gaps: [...gaps, TOO_MANY] };
    if (state.value ?? state.digest) addresses.push(item.address);
    else gaps = [NOT_READ];
  }
  return { addresses, gaps };
}

async function readStreams(
  host: ChangesHost,
  { addresses, gaps }: Streams,
  signal: AbortSignal,
): Promise<StreamsSample> {
  const [first] = addresses;
  const sample =
    first && (await host.withLag(first, signal, async (source, inner) => source.readStreams?.(addresses, inner)));
  return sample ? { ...sample, gaps: [...gaps, ...sample.gaps] } : { takenAt: Date.now(), streams: [], gaps };
}

async function checkStreams(
  host: ChangesHost,
  marked: StreamsSample,
  { changes, isPaused, hasEnded = false, signal }: CheckedComparison,
): Promise<CheckResult> {
  const added = await inSlices(
    findStreams(changes, ({ before, after }) => (before?.type === "stream" ? undefined : after)),
    signal,
  );
  const addresses = [...marked.streams.map(({ address }) => address), ...added.addresses];
  const now = await readStreams(host, { ...added, addresses }, signal);
  const before = new Map(marked.streams.map((stream) => [toId(stream.address), stream]));
  const timing = { elapsed: now.takenAt - marked.takenAt, hasEnded };
  const gaps = [...uniteGaps(marked.gaps, now.gaps)];
  const findings: Finding[] = [];
  const consumed: Consumption[] = [];
  const slice = new TimeSlice();
  for (const stream of now.streams) {
    if (slice.isOver) await slice.next(signal);
    for (const run of listStreamRuns(before.get(toId(stream.address)), stream)) {
      const consumption = describeStreamRun(run);
      if (consumption) consumed.push(consumption);
      const verdict = isPaused ? undefined : judgeStreamRun(run, timing);
      if (verdict && "rule" in verdict) findings.push(verdict);
      else if (verdict) gaps.push(verdict);
    }
  }
  const isApplied = !isPaused && consumed.length + findings.length > 0;
  return { findings, consumed, gaps, applied: isApplied ? undefined : [] };
}
