import type { Readable, Writable } from "node:stream";
import type { Environment } from "../connections/profile";

type Stream = Writable & { readonly isTTY?: boolean; readonly columns?: number };

/** What the program gets from its process. */
export interface Io {
  /** Opens standard input. Only `import -` does, since a command after `--` shares it. */
  readonly openInput?: () => Readable & { readonly isTTY?: boolean };
  readonly stdout: Stream;
  readonly stderr: Stream;
  readonly environment: Environment;
  /** Aborted by a signal, whose name is then the reason, or by a closed pipe. The program ends without a message. */
  readonly signal: AbortSignal;
}

/** Waits until the reader has taken all that was written, or the signal is aborted. */
export function flush(stream: Writable, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      signal.removeEventListener("abort", done);
      // The stream emits the error of a failed write after this callback.
      setImmediate(resolve);
    };
    signal.addEventListener("abort", done);
    if (signal.aborted || !stream.writableLength) done();
    else stream.write("", done);
  });
}
