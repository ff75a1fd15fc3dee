import type {
  DecodedThing,
  Decoding,
  RegisteredSchema,
  SchemaRegistry,
  ValueDecoder,
} from "../../core/contract/decoding";
import { compileRules, type DecodeRules, hasRule } from "../../decoders/rule";
import type { SchemaFiles } from "../../decoders/schemas/schema-file";

/**
 * Decodes by the current rules of the settings. Sessions keep this object while rules and schemas change. The decoders
 * are loaded with the first value.
 */
export class RuledDecoder implements ValueDecoder {
  private known: { readonly rules: DecodeRules; readonly compiled: ReturnType<typeof compileRules> } | undefined;
  private decoder: Promise<Required<ValueDecoder>> | undefined;

  /** @param rules returns the same object until the rules change */
  constructor(
    private readonly rules: () => DecodeRules,
    private readonly schemaFiles: SchemaFiles | undefined,
    private readonly registry: SchemaRegistry | undefined,
  ) {}

  ruleFor(thing: DecodedThing): string | undefined {
    return this.current().compiled.find(({ matches }) => matches(thing) === "yes")?.written;
  }

  hasRule(thing: DecodedThing): boolean {
    return hasRule(this.current().compiled, thing);
  }

  async decode(bytes: Uint8Array, thing: DecodedThing, signal: AbortSignal): Promise<Decoding> {
    return (await this.load()).decode(bytes, thing, signal);
  }

  async decodeAs(bytes: Uint8Array, format: string, thing: DecodedThing, signal: AbortSignal): Promise<Decoding> {
    return (await this.load()).decodeAs(bytes, format, thing, signal);
  }

  async schemaFile(path: string, signal: AbortSignal): Promise<RegisteredSchema> {
    return (await this.load()).schemaFile(path, signal);
  }

  private current() {
    const rules = this.rules();
    if (this.known?.rules !== rules) {
      this.known = { rules, compiled: compileRules(rules) };
      this.decoder = undefined;
    }
    return this.known;
  }

  private load(): Promise<Required<ValueDecoder>> {
    const { rules } = this.current();
    const { schemaFiles, registry } = this;
    this.decoder ??= import("../../decoders/decode").then(({ createDecoder }) =>
      createDecoder({ rules, schemaFiles, registry }),
    );
    return this.decoder;
  }
}
