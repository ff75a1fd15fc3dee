// Adds JSON to the fields from its bytes. Parsing would take most of the time, since it makes a map for each object.
//
// `scan` finds the field of each value and changes nothing. It gives up at whatever `FieldTree` has to decide: a new
// field, an object whose names may still collapse, or a possible wrapper. `add` then counts what it has found.
import { type Level, TYPE } from "./field-node";
import type { FieldTree } from "./field-tree";

/** The most values of one item. */
const MAX_VALUES = 16_384;
/** A list that begins with such a string may be a class name and its content. */
const CLASS_NAME = /^(?:java|kotlin|com\.google|org\.hibernate|\[)/;
const CLASS_INITIALS = [...Buffer.from("jkco[")];
/** Objects with such a member may stand for another value. See `openWrapper` and `readTagged`. */
const WRAPPER_MEMBER = /^\$|^Valid$|\\/;

const [QUOTE, COMMA, BACKSLASH, SPACE, DASH] = [0x22, 0x2c, 0x5c, 0x20, 0x2d];
const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];
const [LETTER_F, LETTER_N, LETTER_T, ZERO, NINE] = [0x66, 0x6e, 0x74, 0x30, 0x39];

/** The kinds of values beside their types. */
const [PLAIN, ESCAPED] = [0, 1];
const FAILED = -1;

/** A level as this shortcut knows it. No field is removed whose parents no longer keep their objects. */
class Position {
  readonly members = new Map<string, Position>();
  /** The first member of the last object here, and the member that has last followed this one. */
  first: Position | undefined;
  next: Position | undefined;
  items: Position | undefined;
  others: Position | undefined;

  /** @param name with its closing quote; empty if this is no named member */
  constructor(
    readonly level: Level,
    readonly name: Uint8Array = new Uint8Array(),
  ) {}
}

export class JsonShortcut {
  /** The number of calls of `scan`, by which a caller knows whether its own was the last. */
  scans = 0;
  private readonly root: Position;
  private readonly levels: Level[] = [];
  /** For each value: its type, its kind, its start and its end. */
  private readonly tape = new Int32Array(4 * MAX_VALUES);
  private size = 0;
  /** The end of the name that `findMember` has read. */
  private nameEnd = 0;

  constructor(private readonly tree: FieldTree) {
    this.root = new Position(tree.root.own);
  }

  /** Whether `add` can take these bytes. They must be valid JSON without duplicate names. */
  scan(bytes: Buffer, start: number, end: number): boolean {
    this.scans++;
    this.size = 0;
    return start < end && bytes[start] === OPEN_OBJECT && this.scanValue(bytes, start, this.root) !== FAILED;
  }

  /** Adds the values of the last scan to the current item of the tree. */
  add(bytes: Buffer): void {
    const { tree, tape, levels, size } = this;
    const { item } = tree;
    const { id } = item;
    tree.decimal = undefined;
    for (let index = 0; index < size; index++) {
      const level = levels[index] as Level;
      const type = tape[4 * index] as number;
      const start = tape[4 * index + 2] as number;
      const end = tape[4 * index + 3] as number;
      level.note(type, item, 1);
      if (type === TYPE.object) level.field.objects++;
      else if (type === TYPE.string) {
        const values = tree.getValues(level.field);
        if (tape[4 * index + 1] === PLAIN) values.addUtf8(bytes, start, end, 1, id);
        else values.addText("string", JSON.parse(bytes.toString(undefined, start - 1, end + 1)), 1, id);
      } else if (type === TYPE.number) {
        const values = tree.getValues(level.field);
        if (!values.addNumeral(bytes, start, end, 1, id)) values.addDigits(bytes.toString("latin1", start, end), 1, id);
      } else if (type === TYPE.boolean) tree.getValues(level.field).addBoolean(bytes[start] === LETTER_T, 1, id);
    }
  }

  private note(level: Level, type: number, kind: number, start: number, end: number): void {
    const { tape } = this;
    const at = 4 * this.size;
    this.levels[this.size++] = level;
    tape[at] = type;
    tape[at + 1] = kind;
    tape[at + 2] = start;
    tape[at + 3] = end;
  }

  /** Returns the end of the value at `start`. */
  private scanValue(bytes: Buffer, start: number, position: Position): number {
    if (this.size === MAX_VALUES) return FAILED;
    const { level } = position;
    const first = bytes[start] as number;
    let end = start + 1;
    if (first === QUOTE) {
      let kind = PLAIN;
      for (let byte = bytes[end]; byte !== QUOTE; byte = bytes[++end]) {
        if (byte !== BACKSLASH) continue;
        kind = ESCAPED;
        end++;
      }
      this.note(level, TYPE.string, kind, start + 1, end);
      return end + 1;
    }
    if (first === OPEN_OBJECT) return this.scanObject(bytes, start, position);
    if (first === OPEN_LIST) return this.scanList(bytes, start, position);
    if (first === LETTER_N || first === LETTER_T || first === LETTER_F) {
      this.note(level, first === LETTER_N ? TYPE.null : TYPE.boolean, PLAIN, start, start);
      return start + (first === LETTER_F ? "false" : "true").length;
    }
    // NaN and Infinity are left to the parser.
    const digit = (first === DASH ? bytes[end] : first) as number;
    if (digit < ZERO || digit > NINE) return FAILED;
    while (!isAfterNumber(bytes[end] as number)) end++;
    this.note(level, TYPE.number, PLAIN, start, end);
    return end;
  }

  private scanObject(bytes: Buffer, start: number, position: Position): number {
    if (position.level.field.log) return FAILED;
    this.note(position.level, TYPE.object, PLAIN, start, start);
    let at = skipSpace(bytes, start + 1);
    let previous: Position | undefined;
    while (bytes[at] !== CLOSE_OBJECT) {
      let member = previous ? previous.next : position.first;
      if (member && beginsWith(bytes, at + 1, member.name)) at += 1 + member.name.length;
      else {
        member = this.findMember(bytes, at + 1, position);
        if (!member) return FAILED;
        at = this.nameEnd;
        if (member !== position.others && previous) previous.next = member;
        else if (member !== position.others) position.first = member;
      }
      at = this.scanValue(bytes, skipSpace(bytes, skipSpace(bytes, at) + 1), member);
      if (at === FAILED) return FAILED;
      at = skipSpace(bytes, at);
      if (bytes[at] === COMMA) at = skipSpace(bytes, at + 1);
      previous = member;
    }
    return at + 1;
  }

  private findMember(bytes: Buffer, start: number, position: Position): Position | undefined {
    const end = bytes.indexOf(QUOTE, start);
    const name = bytes.toString(undefined, start, end);
    this.nameEnd = end + 1;
    const known = position.members.get(name);
    if (known || WRAPPER_MEMBER.test(name)) return known;
    const { members, others, names } = position.level.field;
    const field = members.get(name);
    if (field) {
      const member = new Position(field.own, new Uint8Array(bytes.subarray(start, end + 1)));
      position.members.set(name, member);
      return member;
    }
    if (!others || !names?.isCollapsed(name)) return undefined;
    position.others ??= new Position(others.own);
    return position.others;
  }

  private scanList(bytes: Buffer, start: number, position: Position): number {
    const { level } = position;
    if (!level.items) return FAILED;
    this.note(level, TYPE.list, PLAIN, start, start);
    position.items ??= new Position(level.items);
    let at = skipSpace(bytes, start + 1);
    if (bytes[at] === QUOTE && mayBeClassName(bytes, at + 1)) return FAILED;
    while (bytes[at] !== CLOSE_LIST) {
      at = this.scanValue(bytes, at, position.items);
      if (at === FAILED) return FAILED;
      at = skipSpace(bytes, at);
      if (bytes[at] === COMMA) at = skipSpace(bytes, at + 1);
    }
    return at + 1;
  }
}

const isAfterNumber = (byte: number): boolean =>
  byte === COMMA || byte === CLOSE_OBJECT || byte === CLOSE_LIST || byte <= SPACE;

const mayBeClassName = (bytes: Buffer, start: number): boolean =>
  CLASS_INITIALS.includes(bytes[start] as number) && CLASS_NAME.test(bytes.toString("latin1", start, start + 16));

function skipSpace(bytes: Uint8Array, start: number): number {
  let at = start;
  while ((bytes[at] as number) <= SPACE) at++;
  return at;
}

function beginsWith(bytes: Uint8Array, start: number, name: Uint8Array): boolean {
  for (let at = 0; at < name.length; at++) if (bytes[start + at] !== name[at]) return false;
  return true;
}
