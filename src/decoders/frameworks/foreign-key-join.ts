import { findJoinRole } from "../../core/frameworks/kafka-streams";
import type { Reader } from "../reader";
import { type Frame, type ReadFrame, record } from "./frame";

/** `SubscriptionWrapper.Instruction`, by its byte */
const INSTRUCTIONS = [
  "DELETE_KEY_NO_PROPAGATE",
  "DELETE_KEY_AND_PROPAGATE",
  "PROPAGATE_NULL_IF_NO_FK_VAL_AVAILABLE",
  "PROPAGATE_ONLY_IF_FK_VAL_AVAILABLE",
] as const;

/** in the version byte */
const NO_HASH = 0x80;

/** The internal topics of a foreign-key join in Kafka Streams. */
export const subscriptionFrame: ReadFrame = (reader, { name, role }) => {
  const kind = findJoinRole(name);
  if (!kind || role === "header") return undefined;
  if (role === "value") return kind === "response" ? response(reader) : subscription(reader);
  if (!kind.endsWith("store")) return undefined;
  const keys = [reader.take(reader.int32()), reader.take(reader.left)];
  return frame(keys, ([foreignKey, primaryKey]) => record({ foreignKey, primaryKey }));
};

function subscription(reader: Reader): Frame | undefined {
  const [head, instruction] = [reader.uint8(), INSTRUCTIONS[reader.uint8()]];
  const version = head & ~NO_HASH;
  if (version > 1 || !instruction) return undefined;
  const hash = readHash(reader, head);
  const key = reader.take(version === 1 ? reader.left - 4 : reader.left);
  const partition = version === 1 ? reader.int32() : undefined;
  return frame([key], ([primaryKey]) => record({ primaryKey, partition, instruction, hash }));
}

function response(reader: Reader): Frame | undefined {
  const head = reader.uint8();
  if (head & ~NO_HASH) return undefined;
  const hash = readHash(reader, head);
  return frame([reader.left ? reader.take(reader.left) : null], ([value]) => record({ value, hash }));
}

const readHash = (reader: Reader, head: number): string | null =>
  head & NO_HASH ? null : Buffer.from(reader.take(16)).toString("hex");

const frame = (parts: Frame["parts"], assemble: Frame["assemble"]): Frame => ({
  format: "streams-join",
  parts,
  evidence: "likely",
  assemble,
});
