import { utf8 } from "../../../core/bytes";
import type { ValueDecoder, ValueSource } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import { classifyValue } from "../../../decoders/classify";
import { toStoredJson } from "../../../decoders/json/stored-json";
import { searchedValue, UNDECODED } from "../decoded-value";
import type { Content, DecodedContent } from "./items";
import type { Part } from "./reading";

/** Like `readValue`. Undefined unless the value is whole and of the class "json". */
export function readJsonValue(
  { bytes, source, language, next, omitted }: DocumentPart,
  decoder = UNDECODED,
): Part | undefined {
  if (!source || language || next !== undefined || omitted) return undefined;
  if (classifyValue(bytes, source, decoder) !== "json") return undefined;
  return { bytes: bytes.length, contents: [new JsonContent(bytes, source, decoder)] };
}

/** A value of the class "json". Counting and printing it need no text, so that is made on demand. */
class JsonContent implements Content {
  readonly valueClass = "json";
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
    return searchedValue(this.bytes, this.valueClass, this.source, this.decoder, signal);
  }
}
