// Reads the samples of a queue. The server returns a value for each requested step, whether it has measured one or not:
// zeros before the queue or its node was started, and otherwise the previous value. The queue's reductions, Erlang's
// count of a process's work, tell these apart. They are never 0 in a real sample, and grow with all that the queue does.
import { countIn, type Fields, fieldsIn, textIn } from "../client/api";
import { CONSUMED, PUBLISHED } from "../client/queues";

const SERIES = ["reductions", "messages_ready", "messages_unacknowledged", PUBLISHED, ...CONSUMED];

export const SAMPLE_COLUMNS = ["type", ...SERIES.map((name) => `${name}_details.samples`)].join(",");

/** Up to this number of repeated values lie between two regular samples. */
const MAX_FILLERS = 2;
/** A quorum queue works even while it is idle. If it does not for this long, it was not measured. */
const MAX_QUORUM_REST_MS = 90_000;

export interface QueueSample {
  /** The end of the step in which it was taken, by the server's clock. */
  readonly at: number;
  /** Absent: the queue was not measured. */
  readonly counts?: {
    readonly ready: number;
    readonly unacknowledged: number;
    readonly published?: number;
    readonly consumed?: number;
  };
}

/** The values of a series by their times. */
export function parseSeries(fields: Fields, path: string): ReadonlyMap<number, number> {
  const { samples } = `${path}_details`.split(".").reduce((outer, name) => fieldsIn(outer[name]), fields);
  const series = new Map<number, number>();
  for (const sample of Array.isArray(samples) ? samples.map(fieldsIn) : []) {
    const [at, value] = [countIn(sample, "timestamp"), countIn(sample, "sample")];
    if (at !== undefined && value !== undefined && value >= 0) series.set(at, value);
  }
  return series;
}

/**
 * The samples, oldest first.
 * @param isFinest True for the samples that the current numbers come from. Others may be much further apart than the steps.
 */
export function parseSamples(fields: Fields, isFinest: boolean): readonly QueueSample[] {
  const [work, readies, held, published, ...consumed] = SERIES.map((path) => parseSeries(fields, path));
  const read = (at: number): QueueSample => {
    const [ready, unacknowledged] = [readies?.get(at), held?.get(at)];
    if (!work?.get(at) || ready === undefined || unacknowledged === undefined) return { at };
    const parts = consumed.flatMap((series) => series.get(at) ?? []);
    const sum = parts.length ? parts.reduce((one, other) => one + other) : undefined;
    return { at, counts: { ready, unacknowledged, published: published?.get(at), consumed: sum } };
  };
  const runs: { readonly first: number; readonly repeats: number[] }[] = [];
  // The range of the lengths is rounded up and that of the others down, so they share all steps but one.
  const times = [...(work?.keys() ?? [])].filter((at) => readies?.has(at)).sort((one, other) => one - other);
  for (const at of times) {
    const run = runs.at(-1);
    if (run && work?.get(run.first) === work?.get(at)) run.repeats.push(at);
    else runs.push({ first: at, repeats: [] });
  }
  // The server does not report the interval of a policy. Without any samples in close succession, it may be a long one.
  const inner = runs.slice(1, -1);
  const isSparse = !isFinest && inner.length > 1 && inner.every(({ repeats }) => repeats.length > MAX_FILLERS);
  return runs.flatMap(({ first, repeats }) => {
    if (repeats.length <= MAX_FILLERS) return read(first);
    const isDown = textIn(fields, "type") === "quorum" && (repeats.at(-1) ?? first) - first > MAX_QUORUM_REST_MS;
    // Otherwise the queue was idle, so its counts have held.
    return [read(first), ...repeats.map((at) => (isSparse || isDown ? { at } : read(at)))];
  });
}
