import { utf8 } from "../../core/bytes";
import type { Decoding, ValueDecoder, ValueSource } from "../../core/contract/decoding";
import type { DocumentPart } from "../../core/contract/document";
import type { Text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { HiddenValues } from "../../features/masking/hidden-values";
import { MASKED, type Mask, WITHHELD } from "../../features/masking/mask";
import { hideInName } from "../../features/masking/mask-name";
import { hideWhole, IN_PARTS, maskDecoding, maskValue, readName } from "../../features/masking/mask-value";

/** Number of headers that are decoded. A crafted record may have half a million; the others stay bytes. */
const MAX_HEADERS = 1_000;

const UNNAMED: ValueSource = { name: "", role: "value" };

export interface DecodedItem {
  readonly content: Decoding;
  /** Only of a Kafka record. */
  readonly record?: {
    readonly key: Decoding;
    readonly headers: readonly (readonly [name: string | Uint8Array, value: Decoding])[];
  };
  /** Set if the mask has replaced all of it; with a reason, unless the user has chosen that. */
  readonly hidden?: { readonly why?: Text };
}

const undecoded = (value: Decoded): Decoding => ({ format: [], chosen: "content", value });

/** Decodes a value, and the key and headers of a record. `mask` comes from `maskAt`, and overrides the format `as`. */
export async function decodeItem(
  part: DocumentPart,
  decoder: ValueDecoder,
  signal: AbortSignal,
  { as, mask }: { readonly as?: string; readonly mask?: Mask } = {},
): Promise<DecodedItem> {
  const { bytes, total = bytes.length, isNull, source = UNNAMED } = part;
  const hidden = new HiddenValues(mask?.item.secrets);
  const isWhole = !part.begin && total <= bytes.length;
  if (mask?.hidesAll) return { content: undecoded(isWhole ? hideWhole(bytes, mask, hidden) : MASKED), hidden: {} };
  // A later part may begin inside a masked value, and generated JSON that is cut has members that cannot be examined.
  if (mask && (part.begin || (part.language && total > bytes.length)))
    return { content: undecoded(WITHHELD), hidden: { why: IN_PARTS } };
  const decode = async (own: Uint8Array | null, of: ValueSource, inner: Mask | undefined) => {
    const decoding = own ? await decoder.decode(own, of, signal) : undecoded(null);
    return inner ? maskDecoding(decoding, inner, hidden) : decoding;
  };
  const isAsked = as !== undefined && !isNull && !mask;
  const content = await (isAsked
    ? decoder.decodeAs(bytes, as, source, signal)
    : decode(isNull ? null : bytes, source, mask));
  const withoutRepeats = (one: Decoding): Decoding =>
    hidden.isEmpty ? one : { ...one, value: hidden.hideIn(one.value) };
  if (source.recordKey === undefined) return { content: withoutRepeats(content) };
  const key = await decode(source.recordKey, { ...source, role: "key" }, mask?.enter("key"));
  const headers: [string | Uint8Array, Decoding][] = [];
  for (const [index, header] of (source.headers ?? []).entries()) {
    const name = utf8(header.key);
    const inner = mask?.enter("headers").enter(readName(header.key));
    const value =
      index < MAX_HEADERS && header.value
        ? await decode(header.value, { name: source.name, role: "header", header: name }, inner)
        : undecoded(inner ? await maskValue(header.value, inner, hidden) : header.value);
    headers.push([name ?? header.key, value]);
  }
  if (!mask) return { content, record: { key, headers } };
  const named = headers.map(
    ([name, value]) => [typeof name === "string" ? hideInName(name, mask) : name, withoutRepeats(value)] as const,
  );
  return { content: withoutRepeats(content), record: { key: withoutRepeats(key), headers: named } };
}
