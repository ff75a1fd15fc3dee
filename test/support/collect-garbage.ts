import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

setFlagsFromString("--expose-gc");

/** Runs a full garbage collection, also in a process that was started without `--expose-gc`. */
export const collectGarbage: () => void = runInNewContext("gc");
