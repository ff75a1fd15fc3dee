// Assembles a small part of WebAssembly's text format, so that hot loops are kept as source and need no compiler.
// https://webassembly.github.io/spec/core/binary/

type Expression = string | readonly Expression[];

/** Instructions without an immediate argument. */
const OPCODES: Readonly<Record<string, readonly number[]>> = {
  return: [0x0f],
  select: [0x1b],
  "i32.eqz": [0x45],
  "i32.eq": [0x46],
  "i32.ne": [0x47],
  "i32.lt_u": [0x49],
  "i32.gt_u": [0x4b],
  "i32.ge_u": [0x4f],
  "i32.ctz": [0x68],
  "i32.add": [0x6a],
  "i32.sub": [0x6b],
  "i32.mul": [0x6c],
  "i32.and": [0x71],
  "i32.or": [0x72],
  "i32.xor": [0x73],
  "i32.shl": [0x74],
  "i32.shr_u": [0x76],
  "i8x16.swizzle": [0xfd, 0x0e],
  "i8x16.splat": [0xfd, 0x0f],
  "i8x16.eq": [0xfd, 0x23],
  "i8x16.ne": [0xfd, 0x24],
  "i8x16.lt_s": [0xfd, 0x25],
  "i8x16.lt_u": [0xfd, 0x26],
  "v128.and": [0xfd, 0x4e],
  "v128.or": [0xfd, 0x50],
  "v128.any_true": [0xfd, 0x53],
  "i8x16.bitmask": [0xfd, 0x64],
  "i8x16.sub": [0xfd, 0x71],
};
/** Instructions that access memory, optionally with `offset=N`. */
const ACCESSES: Readonly<Record<string, readonly number[]>> = {
  "i32.load": [0x28],
  "i32.load8_u": [0x2d],
  "i32.load16_u": [0x2f],
  "i32.store": [0x36],
  "i32.store8": [0x3a],
  "i32.store16": [0x3b],
  "v128.load": [0xfd, 0x00],
  "v128.store": [0xfd, 0x0b],
};
const OF_LOCALS: Readonly<Record<string, number>> = { "local.get": 0x20, "local.set": 0x21, "local.tee": 0x22 };
const OF_LABELS: Readonly<Record<string, number>> = { br: 0x0c, br_if: 0x0d };
const TYPES: Readonly<Record<string, number>> = { i32: 0x7f, v128: 0x7b };
const BLOCKS: Readonly<Record<string, number>> = { block: 0x02, loop: 0x03, if: 0x04 };
const [ELSE, END, LOCAL_GET, CONST, NO_RESULT] = [0x05, 0x0b, 0x20, 0x41, 0x40];
const UNALIGNED = 0;
const PAGE_BYTES = 65_536;

/**
 * Builds a module that exports one function as `run`, and its memory as `memory`.
 * @param source `(func …)` in folded form, with named parameters, locals and labels. As a shorthand, an operand `$name`
 * is `(local.get $name)`, and an operand `5` is `(i32.const 5)`.
 */
export function assemble(source: string, memoryBytes: number): Uint8Array {
  const [, ...parts] = parse(source);
  const select = (kind: string) => parts.filter((part) => part[0] === kind);
  const [params, locals, results] = [select("param"), select("local"), select("result")];
  const names = [...params, ...locals].map((part) => part[1]);
  const encoder = new Encoder(names, vector(locals.map((local) => [1, ...encodeType(local)])));
  encoder.addAll(parts, names.length + results.length);
  const code = encoder.code.concat(END);
  const pages = unsigned(Math.ceil(memoryBytes / PAGE_BYTES));
  return Uint8Array.from([
    ...[0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    ...section(1, [[0x60, ...vector(params.map(encodeType)), ...vector(results.map(encodeType))]]),
    ...section(3, [[0]]),
    ...section(5, [[0, ...pages]]),
    ...section(7, [encodeExport("run", 0), encodeExport("memory", 2)]),
    ...section(10, [sized(code)]),
  ]);
}

function parse(source: string): readonly Expression[] {
  const tokens = source.replace(/;;.*/g, "").match(/[()]|[^\s()]+/g) ?? [];
  let at = 1;
  const parseList = (): readonly Expression[] => {
    const list: Expression[] = [];
    for (let token = tokens[at++]; token && token !== ")"; token = tokens[at++])
      list.push(token === "(" ? parseList() : token);
    return list;
  };
  return parseList();
}

type Names = readonly (Expression | undefined)[];

/** Appends instructions to one list. It runs once, unoptimized, while a command starts, so it allocates little. */
class Encoder {
  /** the labels of the enclosing blocks, the innermost first */
  private readonly labels: (Expression | undefined)[] = [];

  constructor(
    private readonly locals: Names,
    readonly code: number[],
  ) {}

  addAll(list: readonly Expression[], from: number, to = list.length): void {
    for (let at = from; at < to; at++) {
      const operand = list[at] as Expression;
      if (typeof operand !== "string") this.add(operand);
      else if (operand[0] === "$") this.code.push(LOCAL_GET, findIndex(this.locals, operand));
      else this.code.push(CONST, ...signed(Number(operand)));
    }
  }

  private add(instruction: readonly Expression[]): void {
    const { code, labels } = this;
    const name = String(instruction[0]);
    const first = instruction[1];
    const block = BLOCKS[name];
    const indexed = OF_LOCALS[name] ?? OF_LABELS[name];
    const access = ACCESSES[name];
    if (block) {
      if (name === "if") this.addAll(instruction, 1, 2);
      code.push(block, NO_RESULT);
      labels.unshift(name === "if" ? undefined : first);
      this.addAll(instruction, 2);
      labels.shift();
      code.push(END);
    } else if (indexed) {
      this.addAll(instruction, 2);
      code.push(indexed, findIndex(name in OF_LOCALS ? this.locals : labels, first));
    } else if (access) {
      const offset = typeof first === "string" ? /^offset=(\d+)$/.exec(first)?.[1] : undefined;
      this.addAll(instruction, offset ? 2 : 1);
      code.push(...access, UNALIGNED, ...unsigned(Number(offset ?? 0)));
    } else {
      if (name === "else") code.push(ELSE);
      this.addAll(instruction, 1);
      if (name !== "then" && name !== "else") code.push(...(OPCODES[name] ?? unknown(name)));
    }
  }
}

const findIndex = (names: Names, name: Expression | undefined): number =>
  names.includes(name) ? names.indexOf(name) : unknown(name);

function unknown(name: Expression | undefined): never {
  throw new Error(`Unknown in WebAssembly: ${name}`);
}

const encodeType = (declaration: Expression): number[] => [TYPES[String(declaration.at(-1))] ?? unknown(declaration)];
const encodeExport = (name: string, kind: number): number[] => [...sized([...Buffer.from(name)]), kind, 0];

/** LEB128 */
const unsigned = (value: number): number[] =>
  value < 0x80 ? [value] : [0x80 | (value & 0x7f), ...unsigned(value >> 7)];
const signed = (value: number): number[] =>
  value >= -0x40 && value < 0x40 ? [value & 0x7f] : [0x80 | (value & 0x7f), ...signed(value >> 7)];

const sized = (bytes: readonly number[]): number[] => unsigned(bytes.length).concat(bytes);
const vector = (items: readonly number[][]): number[] => unsigned(items.length).concat(...items);
const section = (id: number, items: readonly number[][]): number[] => [id].concat(sized(vector(items)));
