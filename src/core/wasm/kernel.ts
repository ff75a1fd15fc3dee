import { usesShortcuts } from "../shortcuts";

/** A function in WebAssembly. Its memory is shared by all callers, so nothing in it is valid after an `await`. */
export interface Kernel {
  readonly memory: Uint8Array;
  readonly run: (...args: number[]) => number;
}

/** The part of the global that is used; Node's types lack it. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Memory: new (pages: { initial: number }) => { buffer: ArrayBuffer };
  Instance: new (module: object, imports: object) => { exports: Pick<Kernel, "run"> };
};

const PAGE_BYTES = 65_536;

/**
 * Returns a getter that compiles the function on first use. It gives undefined while a test has turned shortcuts off, so
 * every caller has a path in JavaScript as the reference.
 * @param binary the NAME.wasm.json that `npm run build` assembles from NAME.wat
 * @param prepare writes constant data into the new memory
 */
export function defineKernel(
  binary: { readonly base64: string },
  memoryBytes: number,
  prepare?: (memory: Uint8Array) => void,
): () => Kernel | undefined {
  let kernel: Kernel | undefined;
  return () => {
    if (!usesShortcuts()) return undefined;
    if (kernel) return kernel;
    const memory = new WebAssembly.Memory({ initial: Math.ceil(memoryBytes / PAGE_BYTES) });
    const module = new WebAssembly.Module(Buffer.from(binary.base64, "base64"));
    const { run } = new WebAssembly.Instance(module, { kernel: { memory } }).exports;
    kernel = { run, memory: new Uint8Array(memory.buffer) };
    prepare?.(kernel.memory);
    return kernel;
  };
}
