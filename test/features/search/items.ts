import { encodeUtf8, isReadable, utf8 } from "../../../src/core/bytes";
import type { SearchedItem } from "../../../src/core/contract/search";
import type { Text } from "../../../src/core/text";
import type { Decoded } from "../../../src/core/values/decoded";
import { classifyValue } from "../../../src/decoders/classify";
import { createDecoder } from "../../../src/decoders/decode";
import { NEVER } from "../../support/session";

type Bytes = string | Uint8Array | null;

/** A record as a source hands it to a filter. */
export function itemOf(fields: {
  readonly key?: Bytes;
  readonly value?: Bytes;
  readonly headers?: Readonly<Record<string, string>>;
  readonly facts?: Readonly<Record<string, Decoded>>;
}): SearchedItem {
  const bytes = (given: Bytes = null) => (typeof given === "string" ? encodeUtf8(given) : given);
  const item = { key: bytes(fields.key), value: bytes(fields.value) };
  const decoder = createDecoder({});
  const problems = new Map<string, Text | undefined>();
  return {
    ...item,
    problem: (role) => problems.get(role),
    decodedHeader: async (at) => Object.values(fields.headers ?? {})[at] ?? null,
    headers: Object.entries(fields.headers ?? {}).map(([key, value]) => ({
      key: encodeUtf8(key),
      value: encodeUtf8(value),
    })),
    facts: new Map(Object.entries(fields.facts ?? {})),
    text: (role) => (item[role] && isReadable(item[role]) ? utf8(item[role]) : undefined),
    classify: (role) => (item[role] ? classifyValue(item[role], { name: "topic", role }, decoder) : undefined),
    async decoded(role) {
      if (!item[role]) return null;
      const decoding = await decoder.decode(item[role], { name: "topic", role, recordKey: item.key }, NEVER);
      problems.set(role, decoding.problems?.[0]?.why);
      return decoding.value;
    },
  };
}
