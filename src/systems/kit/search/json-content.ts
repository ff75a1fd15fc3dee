import { utf8 } from "../../../core/bytes";
import type { ValueDecoder, ValueSource } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import { mayBeKombuMessage } from "../../../core/frameworks/kombu";
import { mayBeEncoded, searchedValue, UNDECODED } from "../decoded-value";
import { toStoredJson } from "../stored-json";
import type { Content, DecodedContent } from "./items";
import type { Part } from "./reading";

/** Whether decoding would only parse a value, if it is a valid JSON object. */
export const mayBePlainJson = (bytes: Uint8Array, source: ValueSource, decoder: ValueDecoder): boolean =>
  bytes[0] === 0x7b && !mayBeKombuMessage(bytes) && !mayBeEncoded(bytes, source, decoder);

/** Like `readValue`. Undefined unless the value is whole and passes `mayBePlainJson`. */
export function readJsonValue(
  { bytes, source, language, next, omitted }: DocumentPart,
  decoder = UNDECODED,
): Part | undefined {
  if (!source || language || next !== undefined || omitted || !mayBePlainJson(bytes, source, decoder)) return undefined;
  return { bytes: bytes.length, contents: [new JsonContent(bytes, source, decoder)] };
}

/** A value that passes `mayBePlainJson`. Counting and printing it need no text, so that is made on demand. */
class JsonContent implements Content {
  private converted: string | undefined;

  constructor(
    readonly bytes: Uint8Array,
    private readonly source: ValueSource,
    private readonly decoder: ValueDecoder,
  ) {}

  get plainJson(): Uint8Array {
    return this.bytes;
  }

  get text(): string | undefined {
    this.converted ??= utf8(this.bytes);
    return this.converted;
  }

  readStoredJson(): object | undefined {
    return toStoredJson(this.bytes);
  }

  decode(signal: AbortSignal): Promise<DecodedContent> {
    return searchedValue(this.bytes, this.text, this.source, this.decoder, signal);
  }
}
