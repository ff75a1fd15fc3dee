import { text } from "../../../core/text";
import { showName } from "../values/byte-text";
import { CommandProblem, isDecimal, isInteger } from "./arguments";
import { FileKeys } from "./file-keys";
import type { ByteString } from "./split-line";
import {
  type ChangeRules,
  type ChangeStep,
  CONTENTS,
  type ExpireStep,
  type FileKeyType,
  KEY_TYPES,
  type KeyExpiry,
  type KeyStep,
  type SetStep,
  type StringContent,
} from "./steps";

/** Redis parses no longer text as a number. */
const MAX_NUMBER_BYTES = 5 * 1024;

/**
 * Follows what steps would do to empty databases, without keeping values. It throws a `CommandProblem` where Redis would
 * refuse a step because of earlier ones.
 */
export class KeySimulation {
  readonly keys = new FileKeys();
  /** The last entry ID of each stream, as one number of 128 bits. */
  private readonly lastIds = new Map<number, bigint>();
  private readonly groups = new Map<number, Set<string>>();

  constructor(private readonly now: number) {}

  exists(db: number, key: ByteString): boolean {
    const index = this.keys.locate(db, key);
    return this.keys.types[index] !== 0;
  }

  /** @param number of the step in the file */
  apply(db: number, step: KeyStep, number: number): void {
    const index = this.keys.locate(db, step.key);
    if (step.kind === "set") this.set(index, step, number);
    else if (step.kind === "change") this.change(index, step, number);
    else if (step.kind === "expire") this.expire(index, step);
    else this.reset(index, "none", number);
  }

  private reset(index: number, type: FileKeyType, number: number): void {
    const { keys } = this;
    if (keys.types[index] !== 0) {
      this.lastIds.delete(index);
      this.groups.delete(index);
      keys.setExpiry(index, undefined);
      keys.contents[index] = 0;
    }
    keys.types[index] = KEY_TYPES.indexOf(type);
    keys.firstSteps[index] = number;
    keys.lastSteps[index] = number;
  }

  private set(index: number, step: SetStep, number: number): void {
    const { keys } = this;
    const exists = keys.types[index] !== 0;
    if (exists && step.returnsOld) this.assertType(index, step.key, "string");
    if (step.condition === (exists ? "NX" : "XX")) return;
    const expiry = step.expiry === "keep" ? keys.expiry(index) : step.expiry;
    this.reset(index, "string", number);
    keys.contents[index] = CONTENTS.indexOf(classify(step.value));
    if (expiry) this.setExpiry(index, expiry);
  }

  private change(index: number, { key, type, rules }: ChangeStep, number: number): void {
    const { keys } = this;
    if (keys.types[index] !== 0) this.assertType(index, key, type);
    else if (rules.ifMissing === "ignore") return;
    else if (!rules.ifMissing) this.reset(index, type, number);
    else throw new CommandProblem(text("The command needs the key {0}, which no earlier line creates.", showName(key)));
    if (type === "string") this.changeContent(index, key, rules.content);
    if (rules.entryId) this.addEntry(index, rules.entryId);
    if (rules.group) this.useGroup(index, rules.group);
    keys.lastSteps[index] = number;
  }

  private assertType(index: number, key: ByteString, type: FileKeyType): void {
    const actual = KEY_TYPES[this.keys.types[index] as number] as FileKeyType;
    if (actual === type) return;
    throw new CommandProblem(
      text("The command is for the type {0}, but an earlier line gives {1} the type {2}.", type, showName(key), actual),
    );
  }

  private changeContent(index: number, key: ByteString, needed: StringContent | undefined): void {
    const { contents } = this.keys;
    const actual = CONTENTS[contents[index] as number];
    if (needed && actual !== "unknown" && actual !== needed && !(needed === "decimal" && actual === "integer"))
      throw new CommandProblem(text("The command cannot count with the value that {0} has by then.", showName(key)));
    // A sum of decimals may be an integer.
    contents[index] = needed && needed !== "decimal" ? CONTENTS.indexOf(needed) : 0;
  }

  private addEntry(index: number, { ms, sequence }: NonNullable<ChangeRules["entryId"]>): void {
    const last = this.lastIds.get(index) ?? 0n;
    let id = ((ms ?? BigInt(this.now)) << 64n) + (sequence ?? 0n);
    if (id <= last && sequence === undefined && (ms === undefined || ms === (last + 1n) >> 64n)) id = last + 1n;
    if (id <= last) throw new CommandProblem(text("The ID must be greater than that of the previous entry."));
    this.lastIds.set(index, id);
  }

  private useGroup(index: number, { name, isNew }: NonNullable<ChangeRules["group"]>): void {
    const groups = this.groups.get(index) ?? new Set();
    // A copy, since the word would keep its chunk of the file in memory.
    const id = btoa(name);
    if (groups.has(id) === isNew)
      throw new CommandProblem(
        isNew ? text("An earlier line creates the same group.") : text("No earlier line creates this group."),
      );
    this.groups.set(index, groups.add(id));
  }

  private expire(index: number, { expiry, conditions }: ExpireStep): void {
    if (this.keys.types[index] === 0) return;
    const old = this.keys.expiry(index);
    const [before, after] = [this.timeLeft(old), this.timeLeft(expiry)];
    const holds = { NX: !old, XX: !!old, GT: after > before, LT: after < before };
    if (conditions.every((condition) => holds[condition])) this.setExpiry(index, expiry);
  }

  private setExpiry(index: number, expiry: KeyExpiry | undefined): void {
    if (this.timeLeft(expiry) > 0) this.keys.setExpiry(index, expiry);
    else this.reset(index, "none", 0);
  }

  private timeLeft(expiry: KeyExpiry | undefined): number {
    return expiry ? expiry.ms - (expiry.isAbsolute ? this.now : 0) : Number.POSITIVE_INFINITY;
  }
}

function classify(value: ByteString): StringContent {
  if (value.startsWith("HYLL")) return "hyperLogLog";
  if (value.length > MAX_NUMBER_BYTES || value.charCodeAt(0) > 0x39) return "text";
  return isInteger(value) ? "integer" : isDecimal(value) ? "decimal" : "text";
}
