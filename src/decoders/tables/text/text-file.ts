import { isAscii, isUtf8 } from "node:buffer";
import { advise, type Text, text } from "../../../core/text";
import { cachedSource } from "../../cached-source";
import type { ByteSource, TextOptions } from "../../table";
import { Window } from "../blocks";
import { findUnicodeEncoding, guessEncoding } from "./encoding";
import { type Decoding, LateEncoding } from "./late-encoding";
import { transcodedSource } from "./transcoded-source";

/** The sample grows until it has a few lines. */
const SAMPLE_BYTES = 64 * 1024;
const MAX_SAMPLE_BYTES = 4 * 1024 * 1024;
const MIN_SAMPLE_LINES = 3;
const CACHE_BYTES = 32 * 1024 * 1024;

const BYTE_ORDER_MARK = Buffer.from("\ufeff");
const REPLACEMENT = Buffer.from("\ufffd");

/** A text file as UTF-8, whatever its own encoding. */
export interface TextFile {
  readonly window: Window;
  /** the same bytes, for one pass over all of them */
  readonly source: ByteSource;
  /** the size of the file before it is converted */
  readonly storedSize: number;
  /** It is UTF-8 until a file that begins with ASCII shows another one. */
  readonly encoding: string;
  /** true: all bytes that were read so far are known to be ASCII */
  readonly isAscii: boolean;
  /** The UTF-16 code units beyond ASCII that a guessed encoding has given so far. */
  readonly letters: ReadonlySet<number>;
  /** the start of the file, for detection */
  readonly sample: Buffer;
  /** true: the sample is the whole file */
  readonly isWhole: boolean;
  /** offset after the byte order mark */
  readonly begin: number;
}

/** The same memory, with Buffer's fast searches. */
export const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

export async function openText(source: ByteSource, options: TextOptions, signal: AbortSignal): Promise<TextFile> {
  const cached = cachedSource(source, CACHE_BYTES);
  const raw = new Window(cached);
  const letters = new Set<number>();
  const decodeAs = (encoding: string): Decoding => {
    const isGuess = options.encoding === undefined && !encoding.startsWith("utf-");
    return encoding === "utf-8"
      ? { encoding }
      : { encoding, transcoded: transcodedSource(cached, encoding, isGuess ? letters : undefined) };
  };
  const head = options.encoding ? undefined : await raw.read(0, SAMPLE_BYTES, signal);
  const first = decodeAs(head ? await chooseEncoding(head, options) : (options.encoding ?? "utf-8"));
  const late =
    head?.length === SAMPLE_BYTES && !first.transcoded && isAscii(head)
      ? new LateEncoding(async (offset, stop) => {
          const encoding = await chooseEncoding(await raw.read(offset, SAMPLE_BYTES, stop), options);
          return decodeAs(encoding.startsWith("utf-") ? "utf-8" : encoding);
        })
      : undefined;
  const converted = first.transcoded ?? late?.watch(cached);
  const window = converted ? new Window(converted) : raw;
  // A pass over a file that exceeds the cache would only copy its bytes, and displace the pages that are shown.
  const stored = source.size > CACHE_BYTES ? source : cached;
  const passed = first.transcoded ?? late?.watch(stored) ?? stored;
  const lines = MIN_SAMPLE_LINES + (options.headerLine ?? 0);
  for (let length = SAMPLE_BYTES; ; length *= 4) {
    const sample = asBuffer(await window.read(0, length, signal));
    const isWhole = sample.length < length;
    if (!isWhole && length < MAX_SAMPLE_BYTES && !hasLines(sample, lines)) continue;
    const begin = BYTE_ORDER_MARK.equals(sample.subarray(0, BYTE_ORDER_MARK.length)) ? BYTE_ORDER_MARK.length : 0;
    return {
      window,
      source: passed,
      storedSize: source.size,
      get encoding() {
        return (late?.decoding ?? first).encoding;
      },
      get isAscii() {
        return late !== undefined && !late.decoding;
      },
      letters,
      sample,
      isWhole,
      begin,
    };
  }
}

/** The files of a directory share a guess, so that one value is not read in two ways. */
async function chooseEncoding(sample: Uint8Array, { detected }: TextOptions): Promise<string> {
  const shared = detected?.encoding?.startsWith("utf-") ? undefined : detected?.encoding;
  return findUnicodeEncoding(sample, sample.length === SAMPLE_BYTES) ?? shared ?? guessEncoding(sample);
}

const hasLines = (sample: Buffer, lines: number): boolean =>
  sample.toString("latin1").split(/\r\n?|\n/, lines + 1).length > lines;

/** The warning for a record with bytes that are not valid in the file's encoding. */
export function encodingProblem(record: Buffer, file: TextFile): Text | undefined {
  if (file.isAscii) return undefined;
  const { encoding } = file;
  if (encoding === "utf-8" ? isUtf8(record) : !record.includes(REPLACEMENT)) return undefined;
  return advise(
    text(
      "Some cells are not valid {0} text, so a search may miss them. Choose the file's encoding.",
      encoding.toUpperCase(),
    ),
    {
      outside:
        "Some cells are not valid {0} text, so a search may miss them. Choose the file's encoding, as in --as 'gb18030 > csv'.",
      agent:
        "Some cells are not valid {0} text, so a search may miss them. A rule in the setting clusterObserver.decode can name the file's encoding.",
    },
  );
}
