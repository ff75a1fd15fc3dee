import { utf8 } from "../../../../core/bytes";
import { isFailureHeader, ORIGIN_HEADERS } from "../../../../core/frameworks/dead-letters";
import { headerValue } from "../../../../decoders/schemas/wire-format";
import type { RecordContent } from "../../edits/produce/usual-headers";

/** Where a dead letter failed last. Spring appends its headers at each failure. */
export function readOrigin({ headers }: RecordContent): { readonly topic?: string; readonly partition?: number } {
  for (const name of ORIGIN_HEADERS) {
    const named = headerValue(headers, name);
    if (!named) continue;
    const topic = utf8(named);
    const value = Buffer.from(headerValue(headers, name.replace(/topic$/, "partition")) ?? []);
    // Spring writes four bytes, the others write digits.
    if (/^\d+$/.test(value.toString())) return { topic, partition: Number(value.toString()) };
    return { topic, partition: value.length === 4 ? value.readUInt32BE() : undefined };
  }
  return {};
}

export const removeFailureHeaders = <T extends RecordContent>(record: T): T => ({
  ...record,
  headers: record.headers.filter(({ key }) => !isFailureHeader(utf8(key) ?? "")),
});
