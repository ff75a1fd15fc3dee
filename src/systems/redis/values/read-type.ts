import { orNothing } from "../../../core/failure";
import { withFallback } from "../client/refusals";
import { textIn } from "../client/replies";
import type { KeyReader } from "./key-reader";
import { TYPES } from "./types";

export const readType = (reader: KeyReader): Promise<string> =>
  withFallback(reader.ask("TYPE").then(textIn), () => inferType(reader));

/** Finds the type without TYPE: the length commands of all other types fail with WRONGTYPE. */
async function inferType(reader: KeyReader): Promise<string | undefined> {
  let empty: string | undefined;
  let isRejected = false;
  for (const [type, { length: command }] of Object.entries(TYPES)) {
    if (!command) continue;
    const length = await reader.length(command).catch((error: unknown) => {
      isRejected = true;
      return orNothing(error);
    });
    if (length) return type;
    // Only a missing key has a length as two types.
    if (length === 0 && empty) return "none";
    if (length === 0) empty = type;
  }
  return isRejected ? empty : undefined;
}
