import type { Decoding, DecodingProblem, ValueSource } from "../../core/contract/decoding";
import { count, english, render, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { type Budget, LimitError } from "../budget";
import { attempt, type Content, type Search } from "../detect";
import { Reader } from "../reader";
import { decodeKryo, kryoEvidence } from "../values/kryo/kryo";
import { celeryResultFrame } from "./celery-result";
import { fastStreamFrame } from "./faststream";
import { subscriptionFrame } from "./foreign-key-join";
import type { Frame, ReadFrame } from "./frame";
import { guessId, guessScalar, listFrame } from "./kafka-client";
import { bufferFrame, changeFrame, joinFrame, windowFrame } from "./kafka-streams";
import { isRecordPart, mayBeKryoNumber } from "./location";
import { mapCacheFrame } from "./redisson";
import { embeddedHeadersFrame } from "./spring";

export interface LocationSearch extends Search {
  /** Decodes what a frame encloses, within the frame's budget. Absent inside a frame, since frames are not nested. */
  readonly decodePart?: (bytes: Uint8Array, budget: Budget) => Promise<Decoding>;
}

const RECORD_FRAMES = [
  embeddedHeadersFrame,
  joinFrame,
  subscriptionFrame,
  windowFrame,
  bufferFrame,
  changeFrame,
  listFrame,
];

const framesAt = (source: ValueSource): readonly ReadFrame[] =>
  isRecordPart(source)
    ? RECORD_FRAMES
    : [fastStreamFrame, celeryResultFrame, source.isCached ? mapCacheFrame : embeddedHeadersFrame];

/**
 * Reads what frameworks write by default in this place. Undefined if nothing fits better than `content`.
 * @param content what the bytes say themselves
 */
export async function byLocation(
  bytes: Uint8Array,
  source: ValueSource,
  content: Content,
  search: LocationSearch,
): Promise<Content | undefined> {
  const isUnknown = content.format[0] === "bytes";
  if (!isUnknown && !content.guess && !mayBeKryoNumber(bytes, source)) return undefined;
  const found = (await byFrame(framesAt(source), bytes, source, search)) ?? (await byKryo(bytes, source, search));
  if (found || !isRecordPart(source)) return found;
  return guessScalar(bytes, source.role) ?? (isUnknown && source.role === "key" ? guessId(bytes) : undefined);
}

async function byKryo(bytes: Uint8Array, source: ValueSource, search: Search): Promise<Content | undefined> {
  const evidence = kryoEvidence(bytes);
  if (!evidence || (evidence === "id" && !source.isCached)) return undefined;
  const value = await attempt("kryo", search, () => decodeKryo(bytes, search.budget(), search.problems));
  return value === undefined ? undefined : { format: ["kryo"], value, guess: evidence === "id" };
}

/** Reads the first of some frames that fits. */
export async function byFrame(
  frames: readonly ReadFrame[],
  bytes: Uint8Array,
  source: ValueSource,
  search: LocationSearch,
): Promise<Content | undefined> {
  const { decodePart, problems } = search;
  if (!decodePart) return undefined;
  const budget = search.budget();
  for (const read of frames) {
    const found = await attempt("frame", search, () => {
      const frame = read(new Reader(bytes, budget), source);
      return frame && decodeFrame(frame, (part) => decodePart(part, budget), problems);
    });
    if (found) return found;
  }
  return undefined;
}

/** Each part goes through the whole detection, which costs far more than a value of a known format. */
const MAX_PARTS = 10_000;

async function decodeFrame(
  frame: Frame,
  decode: (part: Uint8Array) => Promise<Decoding>,
  problems: DecodingProblem[],
): Promise<Content | undefined> {
  if (frame.parts.length > MAX_PARTS)
    throw new LimitError(text("The list has more than {0} items, the decoding limit.", count(MAX_PARTS)));
  const parts: Decoding[] = [];
  const values: Decoded[] = [];
  for (const bytes of frame.parts) {
    const part = bytes && (await decode(bytes));
    if (part?.format[0] === "bytes" && frame.evidence === "weak") return undefined;
    if (part) parts.push(part);
    values.push(part ? part.value : null);
  }
  const reasons = parts.flatMap((part) => part.problems ?? []);
  problems.push(...new Map(reasons.map((problem) => [render(problem.why, english()), problem])).values());
  const [first] = parts;
  const isUniform = parts.every(({ format }) => format.join() === first?.format.join());
  // A format that ends in "bytes" would tell the views that nothing was decoded.
  const inner = isUniform && first?.format.at(-1) !== "bytes" ? first : undefined;
  return {
    format: [frame.format, ...(inner?.format ?? [])],
    value: frame.assemble(values),
    ...(inner?.schema && { schema: inner.schema }),
    guess: frame.evidence !== "certain" || parts.some(({ chosen }) => chosen === "guess"),
  };
}
