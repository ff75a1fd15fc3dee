import { MAX_GAP_BYTES } from "../../read-ahead/file-plan";
import type { ByteRange, Step } from "../../read-ahead/steps";
import { Fields } from "./fields";
import { unpackFooter } from "./streams";
import { listStreams, type OrcFile, type StripeRange } from "./stripe";

/** The most footers of stripes that are read at the same time. */
const MAX_PARALLEL_FOOTERS = 4;
/** A stripe with a larger footer ends the plan. Even thousands of columns need less. */
const MAX_PLANNED_FOOTER_BYTES = 1024 * 1024;

/** The streams of some columns in each of these stripes, for reading ahead. Only its footer says where they are. */
export async function* listStripeSteps(
  { source, decompress }: OrcFile,
  stripes: readonly StripeRange[],
  ids: readonly number[],
  signal: AbortSignal,
): AsyncGenerator<Step> {
  const wanted = new Set(ids);
  async function planStripe({ offset, indexLength, dataLength, footerLength }: StripeRange): Promise<Step | undefined> {
    if (footerLength > MAX_PLANNED_FOOTER_BYTES) return undefined;
    const start = offset + indexLength + dataLength;
    const bytes = await source.read(start, footerLength, signal);
    const streams = listStreams(new Fields(unpackFooter(bytes, decompress)), offset, source.size, wanted);
    const ranges = streams.map(({ offset: from, length }, at): ByteRange => {
      const next = streams[at + 1]?.offset ?? Number.POSITIVE_INFINITY;
      // The reader takes a small gap along with the streams around it.
      return { start: from, end: next - from - length <= MAX_GAP_BYTES ? next : from + length };
    });
    return [...ranges, { start, end: start + bytes.length, bytes }];
  }
  const planning: Promise<Step | undefined>[] = [];
  for (let done = 0; done < stripes.length; done++) {
    // A read that stops in its first stripe needs no other footer.
    const until = done + Math.min(done + 1, MAX_PARALLEL_FOOTERS);
    for (const stripe of stripes.slice(done + planning.length, until))
      planning.push(planStripe(stripe).catch(() => undefined));
    const step = await planning.shift();
    if (!step) return;
    yield step;
  }
}
