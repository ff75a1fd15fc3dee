import type {
  Decoding,
  RegisteredSchema,
  SchemaRegistry,
  ValueDecoder,
  ValueSource,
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

  ruleFor(source: ValueSource): string | undefined {
    return this.current().compiled.find(({ matches }) => matches(source) === "yes")?.written;
  }

  hasRule(source: ValueSource): boolean {
    return hasRule(this.current().compiled, source);
  }

  async decode(bytes: Uint8Array, source: ValueSource, signal: AbortSignal): Promise<Decoding> {
    return (await this.load()).decode(bytes, source, signal);
  }

  async decodeAs(bytes: Uint8Array, format: string, source: ValueSource, signal: AbortSignal): Promise<Decoding> {
    return (await this.load()).decodeAs(bytes, format, source, signal);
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
