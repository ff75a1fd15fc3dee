import { usesShortcuts } from "../shortcuts";

/** A function in WebAssembly. Its memory is shared by all callers, so nothing in it is valid after an `await`. */
export interface Kernel {
  readonly memory: Uint8Array;
  readonly run: (...args: number[]) => number;
}

/** The part of the global that is used; Node's types lack it. */
declare const WebAssembly:
  | {
      Module: new (bytes: Uint8Array) => object;
      Memory: new (pages: { initial: number }) => { buffer: ArrayBuffer };
      Instance: new (module: object, imports: object) => { exports: Pick<Kernel, "run"> };
    }
  | undefined;

const PAGE_BYTES = 65_536;

const getters: (() => Kernel | undefined)[] = [];

/** Compiles the kernels of all loaded modules. The fallback hides one that does not compile, so a test asks here. */
export const compileKernels = (): readonly (Kernel | undefined)[] => getters.map((getKernel) => getKernel());

/**
 * Returns a getter that compiles the function on first use. It gives undefined where the runtime has no WebAssembly,
 * no SIMD or no address space for the memory, so every caller needs a path in JavaScript too.
 * @param binary the NAME.wasm.json that `npm run build` assembles from NAME.wat
 * @param prepare writes constant data into the new memory
 */
export function defineKernel(
  binary: { readonly base64: string },
  memoryBytes: number,
  prepare?: (memory: Uint8Array) => void,
): () => Kernel | undefined {
  let compiled: { readonly kernel: Kernel | undefined } | undefined;
  const getKernel = () => {
    if (!usesShortcuts()) return undefined;
    if (!compiled) {
      compiled = { kernel: instantiate(Buffer.from(binary.base64, "base64"), memoryBytes) };
      if (compiled.kernel) prepare?.(compiled.kernel.memory);
    }
    return compiled.kernel;
  };
  getters.push(getKernel);
  return getKernel;
}

function instantiate(bytes: Uint8Array, memoryBytes: number): Kernel | undefined {
  if (typeof WebAssembly === "undefined") return undefined;
  try {
    const memory = new WebAssembly.Memory({ initial: Math.ceil(memoryBytes / PAGE_BYTES) });
    const { run } = new WebAssembly.Instance(new WebAssembly.Module(bytes), { kernel: { memory } }).exports;
    return { run, memory: new Uint8Array(memory.buffer) };
  } catch {
    return undefined;
  }
}
