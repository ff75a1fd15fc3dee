import { formatUuid } from "../../core/binary/uuid";
import { isReadable } from "../../core/bytes";
import { SPRING_NUMBER_HEADER } from "../../core/frameworks/spring-kafka";
import { exactInteger } from "../../core/values/decoded";
import type { Content } from "../detect";
import { isoTime, signedInteger } from "../times";
import { type Entries, withEntry } from "../values/entries";
import { decodeJson } from "../values/json";
import { type ReadFrame, record } from "./frame";

/** The binary headers of retries, dead letters and replies, which are known by their names. */
export function springHeader(bytes: Uint8Array, name: string): Content | undefined {
  if (bytes.length > 16 || isReadable(bytes)) return undefined;
  if (name === "kafka_correlationId" && bytes.length === 16) return { format: ["uuid"], value: formatUuid(bytes) };
  if (bytes.length > 8 || !SPRING_NUMBER_HEADER.test(name)) return undefined;
  const number = signedInteger(bytes);
  // A record without a timestamp has -1.
  const isTime = /timestamp$/i.test(name) && number >= 0n;
  return { format: ["spring"], value: isTime ? isoTime(number, 3) : exactInteger(number) };
}

/** Spring Cloud Stream's `headerMode: embeddedHeaders`: 0xff, a count, names with JSON values, and the payload. */
export const embeddedHeadersFrame: ReadFrame = (reader, { role }) => {
  if (role !== "value" || reader.left < 3 || reader.uint8() !== 0xff) return undefined;
  const count = reader.uint8();
  // Without headers, two bytes are too little evidence, unless JSON follows.
  if (count === 0 && reader.bytes[reader.at] !== 0x7b) return undefined;
  let headers: Entries = new Map();
  for (let left = count; left > 0; left--)
    headers = withEntry(headers, reader.text(reader.uint8()), decodeJson(reader.take(reader.int32()), reader.budget));
  return {
    format: "spring-embedded-headers",
    parts: [reader.take(reader.left)],
    evidence: count > 0 ? "certain" : "weak",
    assemble: ([payload]) => record({ payload, headers }),
  };
};
