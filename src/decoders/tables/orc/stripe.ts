import pMap from "p-map";
import { Budget, metadataTooLarge } from "../../budget";
import { MAX_GAP_BYTES } from "../../read-ahead/file-plan";
import type { Arrays } from "../../scratch";
import type { ByteSource } from "../../table";
import { Fields } from "./fields";
import { ByteStream, type Decompress, MAX_FOOTER_BYTES, type StreamSource, unpackFooter } from "./streams";
import type { OrcType } from "./types";

/** The first request has at least so many bytes of each stream, and otherwise at most so many of all. */
const [MIN_HEAD_BYTES, MAX_HEADS_BYTES] = [64 * 1024, 16 * 1024 * 1024];
const MAX_PARALLEL_HEADS = 6;
/**
 * The dictionaries of a stripe stay in memory together.
 * @limit Data files | An ORC stripe's dictionaries | {size}
 */
const MAX_DICTIONARY_BYTES = 512 * 1024 * 1024;

/** Later kinds of streams are indexes and filters. */
const STREAMS = ["present", "data", "length", "dictionary", "counts", "secondary"] as const;

export type StreamKind = (typeof STREAMS)[number];

export interface OrcFile {
  readonly source: ByteSource;
  readonly decompress: Decompress | undefined;
  readonly types: readonly OrcType[];
  /** true: dates before 1582 are Julian */
  readonly isLegacyCalendar: boolean;
  /** True: a `timestamp` is an instant, as in Spark. By the specification, it is what the writer's clock showed. */
  readonly hasInstants: boolean;
}

export interface StripeRange {
  readonly offset: number;
  readonly indexLength: number;
  readonly dataLength: number;
  readonly footerLength: number;
  readonly rows: number;
}

/** The call for which a stripe is being read. A stripe stays open from one to the next. */
export interface StripeCall extends Pick<StreamSource, "pause"> {
  readonly signal: AbortSignal;
}

/** The memory of one batch. */
export interface Room {
  readonly budget: Budget;
  readonly arrays: Arrays;
}

/** What the readers of a stripe's columns need to know of it. */
export interface Stripe extends Pick<OrcFile, "types" | "isLegacyCalendar" | "hasInstants"> {
  /** the columns that are read; structs lack their other members */
  readonly wanted: ReadonlySet<number>;
  /** of each column: 0 direct, 1 dictionary, 2 and 3 the same with the second version of whole numbers */
  readonly encodings: readonly number[];
  /** of each column: the words of its dictionary */
  readonly dictionaries: readonly number[];
  readonly dictionaryBudget: Budget;
  /** where the writer was: times without a zone are counted from there */
  readonly zone: string;
  hasStream(column: number, kind: StreamKind): boolean;
  openStream(column: number, kind: StreamKind): ByteStream;
}

/** Reads the footer of a stripe, and the beginning of its streams. @param share of the rows that will be read */
export async function openStripe(
  file: OrcFile,
  { offset, indexLength, dataLength, footerLength }: StripeRange,
  wanted: ReadonlySet<number>,
  share: number,
  call: StripeCall,
): Promise<Stripe> {
  if (footerLength > MAX_FOOTER_BYTES) throw metadataTooLarge(MAX_FOOTER_BYTES);
  const stored = await file.source.read(offset + indexLength + dataLength, footerLength, call.signal);
  const footer = new Fields(unpackFooter(stored, file.decompress));
  const sources = await readHeads(file, listStreams(footer, offset, file.source.size, wanted), share, call);
  const encodings = footer.messages(2);
  return {
    types: file.types,
    isLegacyCalendar: file.isLegacyCalendar,
    hasInstants: file.hasInstants,
    wanted,
    encodings: encodings.map((one) => one.number(1)),
    dictionaries: encodings.map((one) => one.number(2)),
    dictionaryBudget: new Budget({ unpacked: MAX_DICTIONARY_BYTES }),
    zone: footer.texts(3).at(-1) ?? "",
    hasStream: (column, kind) => sources.has(`${column} ${kind}`),
    openStream: (column, kind) => new ByteStream(sources.get(`${column} ${kind}`)),
  };
}

interface StreamRange {
  readonly key: string;
  readonly offset: number;
  readonly length: number;
}

export function listStreams(
  footer: Fields,
  begin: number,
  size: number,
  wanted: ReadonlySet<number>,
): readonly StreamRange[] {
  let end = Math.min(size, begin);
  return footer.messages(1).flatMap((stream) => {
    const [kind, column, offset] = [STREAMS[stream.number(1)], stream.number(2), end];
    end = Math.min(size, offset + stream.number(3));
    return kind && wanted.has(column) ? { key: `${column} ${kind}`, offset, length: end - offset } : [];
  });
}

/** Neighbors share a request. */
async function readHeads(
  { source, decompress }: OrcFile,
  streams: readonly StreamRange[],
  share: number,
  call: StripeCall,
): Promise<ReadonlyMap<string, StreamSource>> {
  const read = async (from: number, to: number) =>
    from < to ? source.read(from, to - from, call.signal) : new Uint8Array();
  const part = Math.min(1.25 * share, MAX_HEADS_BYTES / streams.reduce((sum, { length }) => sum + length, 0));
  const heads = streams.map((stream) => ({
    ...stream,
    end: stream.offset + Math.min(stream.length, Math.max(MIN_HEAD_BYTES, Math.ceil(stream.length * part))),
  }));
  const requests: { readonly begin: number; readonly last: number; readonly shared: readonly StreamRange[] }[] = [];
  for (let first = 0, next = 0; first < heads.length; first = next) {
    const begin = heads[first]?.offset ?? 0;
    let last = begin;
    while (next < heads.length && (heads[next]?.offset ?? 0) - last <= MAX_GAP_BYTES) last = heads[next++]?.end ?? last;
    requests.push({ begin, last, shared: heads.slice(first, next) });
  }
  const sources = new Map<string, StreamSource>();
  await pMap(
    requests,
    async ({ begin, last, shared }) => {
      const bytes = await read(begin, last);
      for (const { key, offset, length } of shared)
        sources.set(key, {
          head: bytes.subarray(offset - begin, offset - begin + length),
          decompress,
          read: (from, more) => read(offset + from, offset + Math.min(length, from + more)),
          pause: () => call.pause(),
        });
    },
    { concurrency: MAX_PARALLEL_HEADS },
  );
  return sources;
}
