import { type Text, text } from "../../../core/text";
import type { ByteString } from "./split-line";

/** Why a command cannot be used. It never quotes an argument, which may be a secret. */
export class CommandProblem extends Error {
  /** @param word the index of the word at fault; the name has 0 */
  constructor(
    readonly why: Text,
    readonly word = 0,
  ) {
    super("Invalid command");
  }
}

/** Whether Redis takes a word as an integer: 64 bits, without a plus sign or leading zeros. */
export const isInteger = (word: ByteString): boolean =>
  /^(?:0|-?[1-9]\d{0,18})$/.test(word) && (word.length < 19 || BigInt.asIntN(64, BigInt(word)) === BigInt(word));

/** Whether a word is a decimal number that neither overflows a double nor becomes 0 in it. */
export function isDecimal(word: ByteString): boolean {
  if (!/^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(word)) return false;
  const value = Number(word);
  return value === 0 ? !/^[^e]*[1-9]/i.test(word) : Number.isFinite(value);
}

/** Takes the arguments of a command in order. Each method throws a `CommandProblem` where Redis would refuse. */
export class CommandArguments {
  private at = 1;

  constructor(
    readonly words: readonly ByteString[],
    private readonly syntax: string,
  ) {}

  get left(): number {
    return this.words.length - this.at;
  }

  take(): ByteString {
    const word = this.words[this.at];
    if (word === undefined) throw this.wrongSyntax();
    this.at++;
    return word;
  }

  /** Takes the next word if it is one of these, in any case. */
  takeOption<Name extends string>(names: readonly Name[]): Name | undefined {
    const word = this.left > 0 ? this.words[this.at]?.toUpperCase() : undefined;
    const name = names.find((candidate) => candidate === word);
    if (name) this.at++;
    return name;
  }

  /** Takes options in any order. @param exclusive groups of which only one option may be given */
  takeOptions<Name extends string>(names: readonly Name[], ...exclusive: (readonly Name[])[]): readonly Name[] {
    const found: Name[] = [];
    for (let name = this.takeOption(names); name; name = this.takeOption(names)) found.push(name);
    if (found.length > 1 && exclusive.some((group) => group.filter((name) => found.includes(name)).length > 1))
      throw this.wrongSyntax();
    return found;
  }

  /** The result is rounded beyond 2^53. */
  takeInteger(min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY): number {
    const word = this.take();
    if (!isInteger(word)) throw this.wrongValue(text("It must be a 64-bit integer without “+” or leading zeros."));
    return this.requireRange(Number(word), min, max);
  }

  takeDecimal(limit = Number.POSITIVE_INFINITY): void {
    const word = this.take();
    if (!isDecimal(word)) throw this.wrongValue(text("It must be a number such as 1.5."));
    this.requireRange(Number(word), -limit, limit);
  }

  takeScore(): void {
    if (/^[+-]?inf(?:inity)?$/i.test(this.words[this.at] ?? "")) this.at++;
    else this.takeDecimal();
  }

  /** Takes all other words, which must be one or more groups of `size`. @param takeGroup takes and checks one */
  takeGroups(size: number, takeGroup?: () => void): void {
    if (this.left === 0 || this.left % size !== 0) throw this.wrongSyntax();
    while (takeGroup && this.left > 0) takeGroup();
    this.at = this.words.length;
  }

  wrongSyntax(): CommandProblem {
    const usage = `${this.words[0]} ${this.syntax}`.trim();
    return new CommandProblem(text("The syntax is “{0}”. A value with spaces needs quotes.", usage), this.at);
  }

  /** The problem of the word that was taken last. */
  wrongValue(why: Text): CommandProblem {
    const word = this.at - 1;
    return new CommandProblem(text("Argument {0} of {1} is invalid. {2}", `${word}`, this.words[0] ?? "", why), word);
  }

  private requireRange(value: number, min: number, max: number): number {
    if (value < min) throw this.wrongValue(text("The minimum is {0}.", `${min}`));
    if (value > max) throw this.wrongValue(text("The maximum is {0}.", `${max}`));
    return value;
  }
}
