import { crc32 } from "node:zlib";
import { foreignResumePoint } from "../../../kit/transfer/resume";
import type { KeyRule } from "../../edits/produce/key-placement";
import { isSeed } from "../../edits/records-file/placeholder-values";
import { PARTITIONERS } from "../../records/partitioner";

/** How far an import has come in one topic. */
export interface TopicProgress {
  readonly keyRule: KeyRule;
  /** by partition, the number of its records that must not be sent again */
  readonly passed: readonly number[];
}

/**
 * A checksum, and for each topic its counts and its key rule: `1k3x9a_500.480.0-0`.
 * @param digest identifies the records and their partitions, without which the counts mean nothing
 * @param seed of generated records; it follows an `@`
 */
export function formatResumePoint(digest: number, topics: readonly TopicProgress[], seed = ""): string {
  const parts = topics.map(({ passed, keyRule: { partitioner, exceptions } }) =>
    [passed, [PARTITIONERS.indexOf(partitioner)], ...exceptions].map((numbers) => numbers.join(".")).join("-"),
  );
  return [crc32(parts.join() + seed, digest >>> 0).toString(36), ...parts].join("_") + (seed && `@${seed}`);
}

export function parseResumeSeed(typed: string | undefined): string | undefined {
  const seed = typed?.split("@")[1];
  if (seed === undefined || isSeed(seed)) return seed;
  throw foreignResumePoint();
}

/** The caller checks the result by formatting it again. */
export function parseResumePoint(typed: string): readonly TopicProgress[] {
  const [counts = ""] = typed.split("@");
  if (!/^[\da-z]+_[\d._-]+$/.test(counts)) throw foreignResumePoint();
  return counts
    .split("_")
    .slice(1)
    .map((part) => {
      const [passed = [], [index = -1] = [], ...pairs] = part
        .split("-")
        .map((numbers) => numbers.split(".").map(Number));
      const partitioner = PARTITIONERS[index];
      const exceptions = new Map(pairs.map(([hash = 0, partition = 0]) => [hash, partition]));
      if (!partitioner || [...exceptions.values()].some((partition) => partition >= passed.length))
        throw foreignResumePoint();
      return { passed, keyRule: { partitioner, exceptions } };
    });
}
