import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

let collect: ((options: { readonly type: "minor" }) => void) | undefined;

/**
 * Frees the buffers that a stream has passed on. It creates too few objects for V8's cheap collection of young ones, so
 * V8 would collect the whole heap every 20 MB or so, which is a quarter of the time of a download.
 */
export function collectBuffers(): void {
  if (!collect) setFlagsFromString("--expose-gc");
  collect ??= runInNewContext("globalThis.gc") ?? (() => {});
  collect?.({ type: "minor" });
}
