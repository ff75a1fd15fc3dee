import { type Text, text } from "../../../core/text";
import { isInternalName } from "../client/metadata";

const MAX_NAME_LENGTH = 249;

export function topicNameProblem(name: string): Text | undefined {
  if (name === "") return text("is empty");
  if (name === "." || name === "..") return text("“.” and “..” are not valid topic names");
  if (name.length > MAX_NAME_LENGTH) return text("is longer than {0} characters", MAX_NAME_LENGTH);
  if (!/^[A-Za-z0-9._-]+$/.test(name)) return text("may only contain letters, digits, “.”, “_” and “-”");
  return undefined;
}

/**
 * Why a topic with this name cannot be created by hand. Kafka creates its internal topics itself, with a fixed number
 * of partitions. If `__consumer_offsets` had only one, no group would find its coordinator.
 */
export const newNameProblem = (name: string): Text | undefined =>
  topicNameProblem(name) ??
  (isInternalName(name) ? text("begins with “__”, which is reserved for internal topics") : undefined);

/**
 * Both characters become `_` in the names of metrics, so Kafka refuses a topic whose name differs from another one only
 * there.
 */
export const mixesMarks = (name: string): boolean => name.includes(".") && name.includes("_");
