// Turns a typed key or value into bytes. Drafts, records files and files of values all choose their type here.
import type { FormatChoice } from "../../../../core/contract/edit";
import { joinSentences, type Text, text } from "../../../../core/text";
import { isBytes, nameList } from "../../../../decoders/encode/input-values";
import type { Input } from "../../../../decoders/encode/json-input";
import { InputError, Problems, type Span } from "../../../../decoders/encode/problems";
import { namedSchema } from "../../../../decoders/schemas/wire-format";
import { LABELS } from "../produce/part-labels";
import { describeNoSchema, isNoSchema, nameSchema, readSchemaId } from "../produce/registry-format";
import { explainError, partEncoder } from "./part-encoder";
import { BYTES, formatJson, type PartFormat, PLAIN } from "./part-format";
import { preferSubject } from "./portable-format";
import type { PartSource } from "./source";
import { describeUnusedSchemas, listCandidates, type TypeCandidate, type TypeCandidates } from "./type-candidates";

export interface WrittenPart extends TypeCandidate {
  readonly bytes: Uint8Array;
}

/** The result of encoding a value as one candidate. */
interface Trial {
  readonly candidate: TypeCandidate;
  /** Undefined if the value does not fit. */
  readonly bytes: Uint8Array | undefined;
  readonly problems: Problems;
}

export class PartWriter {
  /** The topic's own types, which are only read to advise on a value that does not fit its named schema. */
  private alternatives: Promise<TypeCandidates | undefined> | undefined;

  private constructor(
    readonly candidates: TypeCandidates,
    private readonly isNamed: boolean,
    private readonly source: PartSource,
  ) {}

  /**
   * Rejects with a `DecodeError` or a `Failure` if the format cannot be written; see `addError`.
   * @param named the format that the record names
   * @param lifetime ends the writer, which may outlive the signal of the source
   */
  static async open(named: PartFormat | undefined, source: PartSource, lifetime = source.signal): Promise<PartWriter> {
    const candidates = await listCandidates(named, source, lifetime);
    return new PartWriter(candidates, named !== undefined, { ...source, signal: lifetime });
  }

  /** Writes a value as the type that it fits. Undefined if an error was added to `problems`. */
  async write(input: Input, problems: Problems): Promise<WrittenPart | undefined> {
    const { usual, others, isUnfounded } = this.candidates;
    // Plain bytes are what the user has encoded elsewhere.
    const isVerbatim = usual.format === PLAIN && isBytes(input);
    const isGuess = isUnfounded && others.length > 0;
    const offered = isVerbatim ? [usual] : [...(isGuess ? [] : [usual]), ...others];
    const trials = await this.tryEach(offered, input);
    const fitting = trials.filter(({ bytes }) => bytes);
    const [chosen] = fitting;
    if (!chosen?.bytes) {
      const framed = await this.writeFramed(input, problems);
      if (framed) return framed;
      await this.refuse(trials, input, problems);
      return undefined;
    }
    if (fitting.length > 1) {
      this.ask(fitting, input, problems);
      if (chosen.candidate !== usual) return undefined;
    }
    problems.addAll(chosen.problems);
    const isFramed = isVerbatim && namedSchema(chosen.bytes, this.source) !== undefined;
    for (const warning of isFramed ? [] : this.listWarnings(chosen, trials, fitting.length > 1))
      problems.warn({ offset: input.offset, length: 1 }, warning);
    const { name, format, encoder } = chosen.candidate;
    return { name, format, encoder, bytes: chosen.bytes };
  }

  /** A record that could not be decoded is shown and exported as its bytes, with what looks like its schema ID. */
  private async writeFramed(input: Input, problems: Problems): Promise<WrittenPart | undefined> {
    if (this.isNamed || !isBytes(input)) return undefined;
    const candidate = { name: BYTES, format: BYTES, encoder: await partEncoder(BYTES, this.source) };
    const [{ bytes } = {}] = await this.tryEach([candidate], input);
    const id = bytes && readSchemaId(bytes);
    const { topic, role, registry } = this.source;
    if (!bytes || !id || (registry && !(await isNoSchema(this.source, id, { name: topic.name, role }))))
      return undefined;
    problems.warn({ offset: input.offset, length: 1 }, describeNoSchema(LABELS[role], id));
    return { ...candidate, bytes };
  }

  /** Skips the older versions of a type that fits. */
  private async tryEach(candidates: readonly TypeCandidate[], input: Input): Promise<readonly Trial[]> {
    const trials: Trial[] = [];
    for (const candidate of candidates) {
      if (trials.some((other) => other.bytes && other.candidate.name === candidate.name)) continue;
      const problems = new Problems();
      const bytes = await candidate.encoder
        .encode(input, problems)
        .catch((error: unknown) => addError(error, input, this.source, problems));
      trials.push({ candidate, bytes: problems.errorCount ? undefined : bytes, problems });
    }
    return trials;
  }

  private ask(fitting: readonly Trial[], input: Input, problems: Problems): void {
    const all = fitting.map(({ candidate }) => candidate);
    const choices = all.map((candidate) => this.toChoice(candidate, input));
    const isWarning = all[0] === this.candidates.usual;
    const label = LABELS[this.source.role];
    const names = choices.map(({ name }) => name).join(", ");
    const example = choices.at(-1)?.format ?? "";
    const several = text("{0} fits several types: {1}.", label, names);
    const advice = text("To choose one, set its format, such as {0}.", example);
    let message: Text = joinSentences(several, advice);
    if (all[0]?.format === PLAIN) message = describeUnusedSchemas(all.slice(1), this.source);
    else if (isWarning) message = joinSentences(joinSentences(several, text("It is written as the first.")), advice);
    problems.ask({ offset: input.offset, length: input.length, message, isWarning, choices });
  }

  private toChoice({ name, format, encoder: { registered, type } }: TypeCandidate, input: Input): FormatChoice {
    if (typeof format === "string" || !registered) {
      // Unlike "plain", these say that no schema is wanted.
      const plain = input.type === "string" ? "text" : "json";
      return { name: plain, format: formatJson(plain) };
    }
    const message = type?.listRoots ? type.name : undefined;
    return { name, format: formatJson(preferSubject({ ...format, message }, registered, this.source)) };
  }

  /** Reports the problems of the type that comes closest. */
  private async refuse(trials: readonly Trial[], input: Input, problems: Problems): Promise<void> {
    const closest = trials.reduce((best, one) => (one.problems.errorCount < best.problems.errorCount ? one : best));
    const names = new Set(trials.map(({ candidate }) => candidate.name));
    const first = closest.problems.all.find(({ isWarning }) => !isWarning);
    if (!first) return;
    let { message } = first;
    if (names.size > 1)
      message = text(
        "{0} fits none of these types: {1}. As {2}: {3}",
        LABELS[this.source.role],
        nameList(names),
        closest.candidate.name,
        message,
      );
    const other = await this.findAlternative(names, input);
    if (other) message = joinSentences(message, text("With the format {0}, it would fit.", other.format));
    problems.addAll({ all: closest.problems.all.map((one) => (one === first ? { ...one, message } : one)) });
  }

  /** A new draft names the type of the newest record, which need not be the one that the user then types. */
  private async findAlternative(tried: ReadonlySet<string>, input: Input): Promise<FormatChoice | undefined> {
    const { source } = this;
    if (!this.isNamed || !this.candidates.usual.encoder.registered) return undefined;
    this.alternatives ??= listCandidates(undefined, source, source.signal).catch(
      (error: unknown) => void explainError(error, source),
    );
    const listed = await this.alternatives;
    const all = listed ? [listed.usual, ...listed.others] : [];
    const untried = all.filter(({ name, encoder }) => encoder.registered && !tried.has(name));
    const found = (await this.tryEach(untried, input)).find(({ bytes }) => bytes);
    return found && this.toChoice(found.candidate, input);
  }

  /** @param isAsked true if a question already names the other types */
  private listWarnings({ candidate }: Trial, trials: readonly Trial[], isAsked: boolean): readonly Text[] {
    const { others, usedMessages } = this.candidates;
    const { name, format, encoder } = candidate;
    const label = LABELS[this.source.role];
    const warnings = [...this.candidates.warnings];
    if (format === PLAIN && others.length && !isAsked) warnings.push(describeUnusedSchemas(others, this.source));
    const preferred = trials.find((one) => one.candidate.name === name)?.candidate.encoder.registered;
    if (preferred && encoder.registered && preferred !== encoder.registered)
      warnings.push(
        text(
          "{0} does not fit schema {1}, so it is written with schema {2}.",
          label,
          nameSchema(preferred),
          nameSchema(encoder.registered),
        ),
      );
    const message = encoder.type?.listRoots && encoder.type.name;
    if (message && usedMessages?.size && !usedMessages.has(message))
      warnings.push(
        text("{0} is written as {1}, but the newest records have {2}.", label, message, nameList(usedMessages)),
      );
    return warnings;
  }
}

/** Records why a format or a value cannot be written. Rethrows anything else, and everything after a cancellation. */
export function addError(error: unknown, span: Span, source: PartSource, problems: Problems): undefined {
  if (error instanceof InputError) problems.add(error.span, error.why);
  else problems.add(span, explainError(error, source));
  return undefined;
}
