import type { ApiContent } from "../api";
import { throwIfAborted } from "../core/deadline";
import { runOperation } from "../observer/operations/run";
import type { Invocation } from "./arguments";
import { flush, type Io } from "./io";
import type { Target } from "./open-target";
import type { ProgressLine } from "./output/progress";

/** Pausing whenever a pipe is full, at 64 KB, would cost more than the writing. */
const MAX_WAITING_BYTES = 1024 * 1024;

/** Writes the bytes of `read --raw` as fast as the reader takes them. The result has only their status. */
export function pipeBytes(
  { options }: Invocation,
  { observer, frontEnd, link }: Target,
  { stdout, signal }: Io,
  progress: ProgressLine,
): Promise<ApiContent> {
  const takeBytes = (bytes: Uint8Array) => {
    throwIfAborted(signal);
    progress.clear();
    stdout.write(bytes);
    return stdout.writableLength < MAX_WAITING_BYTES ? undefined : flush(stdout, signal);
  };
  const own = { audience: "commandLine", ...frontEnd, takeBytes } as const;
  return runOperation(observer, own, "read", link, { length: Number.MAX_SAFE_INTEGER, ...options, signal });
}
