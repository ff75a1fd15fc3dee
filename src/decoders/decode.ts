import { isReadable } from "../core/bytes";
import type {
  Decoding,
  DecodingProblem,
  RegisteredSchema,
  SchemaRegistry,
  ValueDecoder,
  ValueSource,
} from "../core/contract/decoding";
import { mayBeKombuMessage } from "../core/frameworks/kombu";
import { Budget, type Limits } from "./budget";
import { detectHadoopCodec } from "./compression/hadoop-codec";
import { decompressAvailable } from "./compression/truncated";
import { byContent, type Search, toDecodingProblem } from "./detect";
import { valueFormat } from "./formats";
import { byFrame, byLocation } from "./frameworks/by-location";
import { byCacheClient } from "./frameworks/cache-clients";
import { changeFrame, isWindowedLong } from "./frameworks/kafka-streams";
import { findScalar } from "./frameworks/memcached-flags";
import { addKombuBody } from "./frameworks/packed-fields";
import { springHeader } from "./frameworks/spring";
import { addMessengerBody } from "./frameworks/symfony";
import { type Chain, compileRules, type DecodeRules, hasRule, isSchemaFormat, parseChain } from "./rule";
import { SchemaDecoder } from "./schemas/schema-decoder";
import type { SchemaFiles } from "./schemas/schema-file";
import { namedSchema } from "./schemas/wire-format";
import { decodeRows } from "./values/rows";

export interface DecoderOptions extends Pick<Search, "unpacksUnknown"> {
  /** The user's rules, of which the first that matches applies. */
  readonly rules?: DecodeRules;
  readonly registry?: SchemaRegistry;
  readonly schemaFiles?: SchemaFiles;
  /** Limits for one attempt to decode a value. */
  readonly limits?: Limits;
}

/**
 * Creates a decoder. It chooses a value's format by a rule, by the schema that the value names, or by its bytes and
 * place.
 */
export const createDecoder = (options: DecoderOptions): Required<ValueDecoder> => new Decoder(options);

type Found = Omit<Decoding, "chosen"> & { readonly guess?: boolean };

class Decoder implements ValueDecoder {
  private readonly rules;
  private readonly schemas;

  constructor(private readonly options: DecoderOptions) {
    this.rules = compileRules(options.rules ?? {});
    this.schemas = new SchemaDecoder(options, this.budget);
  }

  ruleFor(source: ValueSource): string | undefined {
    return this.rules.find(({ matches }) => matches(source) === "yes")?.written;
  }

  hasRule(source: ValueSource): boolean {
    return hasRule(this.rules, source);
  }

  async decode(bytes: Uint8Array, source: ValueSource, signal: AbortSignal): Promise<Decoding> {
    for (const { matches, written, pattern } of this.rules) {
      const match = matches(source);
      if (!match || (match === "unlessText" && isReadable(bytes))) continue;
      const ruled = await this.chosen({ chosen: "rule", rule: pattern }, bytes, written, source, signal);
      if (match === "yes" || ruled.chosen !== "guess" || ruled.rule || ruled.format.includes("protobuf-fields"))
        return ruled;
      // A topic's rule is meant for its values, so it is no problem that a Long or a windowed key does not fit it.
      const { problems = [], ...key } = ruled;
      return withProblems(
        key,
        problems.filter(({ format, isUnanswered }) => format !== written || isUnanswered),
      );
    }
    return this.unasked(bytes, source, signal, []);
  }

  decodeAs(bytes: Uint8Array, format: string, source: ValueSource, signal: AbortSignal): Promise<Decoding> {
    return this.chosen({ chosen: "asked" }, bytes, format, source, signal);
  }

  schemaFile(path: string, signal: AbortSignal): Promise<RegisteredSchema> {
    return this.schemas.files.load(path, signal);
  }

  private async chosen(
    by: Pick<Decoding, "chosen" | "rule">,
    bytes: Uint8Array,
    chain: string,
    source: ValueSource,
    signal: AbortSignal,
  ): Promise<Decoding> {
    const problems: DecodingProblem[] = [];
    const found = await this.attempt(chain, problems, signal, () =>
      this.byChain(bytes, parseChain(chain), source, signal),
    );
    if (!found) return this.unasked(bytes, source, signal, problems);
    // A chain that names only a compression leaves the rest to detection.
    const { guess, ...decoded } = found;
    return { ...decoded, ...by, ...(guess && { chosen: "guess" }) };
  }

  /**
   * Decodes a value without a requested format.
   * @param shared The budget that all parts of a frame share.
   */
  private async unasked(
    bytes: Uint8Array,
    source: ValueSource,
    signal: AbortSignal,
    problems: DecodingProblem[],
    shared?: Budget,
  ): Promise<Decoding> {
    const header = source.header && springHeader(bytes, source.header);
    if (header) return withProblems({ ...header, chosen: "content" }, problems);
    const unresolved: DecodingProblem[] = [];
    if (!source.isCached && !isWindowedLong(bytes, source) && !detectHadoopCodec(bytes)) {
      const found = await this.attempt("registry", unresolved, signal, () =>
        this.schemas.byFrame({ bytes, source, signal, budget: shared }),
      );
      // The byte that a schema leaves over may be the flag of Kafka Streams.
      const framed = found?.problems?.length && !shared ? await this.byChangeFrame(bytes, source, signal) : undefined;
      if (framed) return withProblems(framed, problems);
      if (found) return withProblems({ chosen: "registry", ...found }, problems);
    }
    const { unpacksUnknown } = this.options;
    const search: Search = { budget: shared ? () => shared : this.budget, signal, problems: [], unpacksUnknown };
    const content = await (source.isCached ? byCacheClient(bytes, search, source.flags) : byContent(bytes, search));
    const decodePart = shared
      ? undefined
      : (part: Uint8Array, budget: Budget) => this.unasked(part, source, signal, [], budget);
    if (decodePart && source.isCached) {
      const decodeBody = (part: Uint8Array) => decodePart(part, this.budget());
      const value = await (mayBeKombuMessage(bytes)
        ? addKombuBody(content.value, decodeBody)
        : addMessengerBody(content, decodeBody));
      if (value) return withProblems({ format: content.format, value, chosen: "content", isExtended: true }, problems);
    }
    // Unlike a zero byte and a number, a header proves that there is a schema.
    const hasSchema = unresolved.length > 0 && namedSchema(bytes, source)?.begin === 0;
    const isPlaced = hasSchema || findScalar(bytes, source.flags ?? 0) !== undefined;
    const placed = isPlaced ? undefined : await byLocation(bytes, source, content, { ...search, decodePart });
    signal.throwIfAborted();
    // The version of igbinary is also the start of a schema's ID.
    const isExplained = placed || (!hasSchema && content.format[0] === "igbinary");
    const remaining = unresolved.filter((problem) => !isExplained || this.mayHaveSchema(bytes, source, problem));
    const { guess, ...found } = placed ?? content;
    return withProblems({ ...found, chosen: guess ? "guess" : "content" }, [
      ...problems,
      ...remaining,
      ...search.problems,
    ]);
  }

  /** An update of a regrouped table, if its parts fit their schemas exactly. */
  private async byChangeFrame(
    bytes: Uint8Array,
    source: ValueSource,
    signal: AbortSignal,
  ): Promise<Decoding | undefined> {
    const problems: DecodingProblem[] = [];
    const decodePart = (part: Uint8Array, budget: Budget) => this.unasked(part, source, signal, [], budget);
    const found = await byFrame([changeFrame], bytes, source, { budget: this.budget, signal, problems, decodePart });
    return found && !problems.length
      ? { format: found.format, value: found.value, schema: found.schema, chosen: "guess" }
      : undefined;
  }

  /**
   * Whether bytes that fit their place may have a schema all the same. A value of eight bytes is as likely a short
   * record as a Long, and only a registry can tell. If its schema fails at a byte, the record may be damaged.
   */
  private mayHaveSchema(bytes: Uint8Array, { role }: ValueSource, { isUnanswered, at }: DecodingProblem): boolean {
    return isUnanswered || (role === "value" && bytes.length === 8 && (!this.options.registry || at !== undefined));
  }

  /** Runs `decode`. If that fails, it adds the reason to `problems` and returns undefined. */
  private async attempt(
    format: string,
    problems: DecodingProblem[],
    signal: AbortSignal,
    decode: () => Promise<Found | undefined>,
  ): Promise<Found | undefined> {
    signal.throwIfAborted();
    try {
      return await decode();
    } catch (error) {
      signal.throwIfAborted();
      problems.push(toDecodingProblem(format, error));
      return undefined;
    }
  }

  private async byChain(bytes: Uint8Array, chain: Chain, source: ValueSource, signal: AbortSignal): Promise<Found> {
    const budget = this.budget();
    const cuts: DecodingProblem[] = [];
    const inner = chain.packed.reduce((packed, name) => {
      const { bytes: available, cut } = decompressAvailable(name, packed, budget);
      if (cut) cuts.push(toDecodingProblem(name, cut));
      return available;
    }, bytes);
    const found = await this.byFormat(inner, chain, source, budget, signal);
    return withProblems({ ...found, format: [...chain.packed, ...found.format] }, cuts);
  }

  private async byFormat(
    bytes: Uint8Array,
    { format, schema, options }: Chain,
    source: ValueSource,
    budget: Budget,
    signal: AbortSignal,
  ): Promise<Found> {
    const problems: DecodingProblem[] = [];
    if (format === undefined)
      return withProblems(await byContent(bytes, { budget: this.budget, signal, problems }), problems);
    if (schema) return this.schemas.byFile({ bytes, source, signal, budget }, schema);
    const known = valueFormat(format);
    if (known)
      return withProblems({ format: [format], value: (await known.load())(bytes, budget, problems) }, problems);
    const isTable = format === "avro" ? AVRO_FILE.every((byte, at) => bytes[at] === byte) : !isSchemaFormat(format);
    if (isTable) return { format: [format], value: await decodeRows(bytes, format, signal, options) };
    // A rule for a whole topic does not vouch for its keys, which may be Longs.
    return this.schemas.byFormat({ bytes, source, signal }, format, source.role !== "key" || this.hasRule(source));
  }

  private budget = () => new Budget(this.options.limits);
}

const withProblems = <T extends Found & Partial<Decoding>>(found: T, problems: readonly DecodingProblem[]): T =>
  problems.length ? { ...found, problems: [...problems, ...(found.problems ?? [])] } : found;

/** The first bytes of an Avro container file, which has its own schema and is not a single value. */
const AVRO_FILE = [0x4f, 0x62, 0x6a, 0x01];
