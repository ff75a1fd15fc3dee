import { clip, utf8 } from "../../../core/bytes";
import type { ValueDecoder, ValueSource } from "../../../core/contract/decoding";
import type { CollectionType, Entry, EntryContent } from "../../../core/contract/entries";
import type { Decoded } from "../../../core/values/decoded";
import { decodedLine } from "../../../core/values/decoded-json";
import { classifyValue, isPlain } from "../../../decoders/classify";
import { problemText } from "../../../decoders/decoding-text";
import { hasPackedFields, unpackFields } from "../../../decoders/frameworks/packed-fields";
import { DocumentDecoder, formatText, isAsWritten, mayBeEncoded } from "../../kit/decoded-value";
import { keyValue } from "../../kit/names/name-address";
import { pairsIn } from "../client/replies";
import type { KeyTarget } from "../keys/target";
import { computeVersion, digest, entryAddress, shortestScore } from "../values/entry-target";
import { type FieldValue, MAX_FIELD_BYTES } from "../values/hash-fields";
import { encodeFields, type StoredEntry } from "../values/stored-entry";

/** Turns the stored entries of one step into what a user sees. */
export class EntryDecoder {
  private readonly budgeted: DocumentDecoder;
  private readonly valueSource: ValueSource;
  private readonly nameSource: ValueSource;

  constructor(
    private readonly collection: KeyTarget,
    private readonly type: CollectionType,
    private readonly decoder: ValueDecoder,
    signal: AbortSignal,
  ) {
    this.budgeted = new DocumentDecoder(decoder, signal);
    this.valueSource = keyValue(collection.key);
    // Rules apply to members, but not to the names of fields.
    this.nameSource = type === "set" || type === "zset" ? this.valueSource : { ...this.valueSource, role: "header" };
  }

  /** Whether the name may be shown as something other than its bytes. */
  isEncoded({ name }: StoredEntry): boolean {
    return mayBeEncoded(name, this.nameSource, this.decoder);
  }

  async entry(stored: StoredEntry): Promise<Entry> {
    const { type } = this;
    const { name, content, position, surroundings } = stored;
    const version = computeVersion(stored.fields ? encodeFields(stored.fields) : content, type);
    const common = {
      target: createTarget(this.collection, Buffer.from(name), surroundings ? `${version}@${surroundings}` : version),
      version,
      position,
    };
    if (type === "list") return { ...common, id: name.toString(), value: await this.content(content) };
    if (type === "stream") return { ...common, id: name.toString(), fields: await this.fields(stored) };
    const named = { ...common, id: digest(name), name: await this.content(name, this.nameSource) };
    if (type === "hash") return { ...named, value: await this.content(content) };
    return type === "zset" ? { ...named, score: shortestScore(content.toString()) } : named;
  }

  private async fields({ fields = [] }: StoredEntry): Promise<Entry["fields"]> {
    const unpacked = hasPackedFields(this.valueSource)
      ? await unpackFields(fields, (bytes) => this.budgeted.decode(bytes, this.nameSource))
      : undefined;
    const readValue = (name: Buffer, value: Buffer) => {
      const content = unpacked?.get(name.toString());
      if (content === undefined) return this.content(value);
      return bounded({ text: toLine(content), size: value.length, format: "base64" });
    };
    return Promise.all(
      pairsIn(fields).map(([name, value]) =>
        Promise.all([this.content(name, this.nameSource), readValue(name, value)]),
      ),
    );
  }

  private async content(bytes: FieldValue, source = this.valueSource): Promise<EntryContent> {
    if (typeof bytes === "number") return { text: "", size: bytes, isTruncated: true };
    const size = bytes.length;
    const exact = utf8(bytes);
    if (exact !== undefined && isPlain(classifyValue(bytes, source, this.decoder)))
      return bounded({ text: exact, size });
    const decoding = await this.budgeted.decode(bytes, source);
    const [failed] = decoding.problems ?? [];
    const problem = failed && problemText(failed);
    if (exact !== undefined && isAsWritten(decoding) && !decoding.isExtended)
      return bounded({ text: exact, size, problem });
    return bounded({ text: toLine(decoding.value), size, problem, format: formatText(decoding) });
  }
}

const toLine = (value: Decoded): string =>
  typeof value === "string" ? value : decodedLine(value, 2 * MAX_FIELD_BYTES);

/** A function of its own, so that the closure keeps no response buffer alive. */
const createTarget =
  (collection: KeyTarget, name: Buffer, version: string): Entry["target"] =>
  () => ({ ...entryAddress(collection, name), part: version });

function bounded(content: EntryContent): EntryContent {
  if (content.text.length <= MAX_FIELD_BYTES) return content;
  // A slice would keep the whole string in memory.
  return { ...content, text: Buffer.from(clip(content.text, MAX_FIELD_BYTES)).toString(), isTruncated: true };
}
