// A `Text` inside a cursor. It keeps its patterns, so that a later page can still word it for its reader.
import * as v from "valibot";
import { shown } from "../../core/bytes";
import { type Advice, type Argument, inEnglish, type Text, verbatim } from "../../core/text";

/** A string is finished text. Released cursors have nothing else. */
type CursorText = string | { readonly message: string; readonly args: readonly CursorText[]; readonly advice?: Advice };

const MAX_DEPTH = 10;

/** Nested patterns that repeat an argument would grow exponentially, and a cursor comes from outside. */
function usesArgumentsOnce(message: string): boolean {
  const used = [...message.matchAll(/\{(\d+)\}/g)].map(([, index]) => Number(index));
  return new Set(used).size === used.length;
}

export function toCursorText(part: Argument, depth = MAX_DEPTH): CursorText {
  if (typeof part !== "object") return String(part);
  if (!("message" in part) || depth === 0) return inEnglish(part);
  if (![part.message, ...Object.values(part.advice ?? {})].every(usesArgumentsOnce)) return inEnglish(part);
  return { ...part, args: part.args.map((argument) => toCursorText(argument, depth - 1)) };
}

export function buildTextSchema(depth = MAX_DEPTH): v.GenericSchema<unknown, Text> {
  const finished = v.pipe(v.string(), v.transform(verbatim));
  if (depth === 0) return finished;
  const message = v.pipe(
    v.string(),
    v.transform((pattern) => shown(pattern)),
    v.check(usesArgumentsOnce),
  );
  const advice = v.optional(v.record(v.picklist(["outside", "connectionString", "agent"]), message));
  return v.union([finished, v.object({ message, advice, args: v.array(buildTextSchema(depth - 1)) })]);
}
