import { utf8 } from "../../core/bytes";
import type { ValueSource } from "../../core/contract/decoding";
import { ORIGIN_HEADERS, toMainTopic } from "../../core/frameworks/dead-letters";
import { headerValue } from "./wire-format";

/** The subject under the default TopicNameStrategy. */
export const defaultSubject = ({ name, role }: ValueSource, topic = name): string => `${topic}-${role}`;

/** Removes the context from a subject: `:.eu:stock-value` becomes `stock-value`. */
export const withoutContext = (subject: string): string => subject.replace(/^:\.[^:]*:/, "");

/** The context of a subject, such as `:.eu:` in `:.eu:stock-value`. It is empty if there is none. */
export const parseContext = (subject = ""): string => /^:\.[^:]*:/.exec(subject)?.[0] ?? "";

/** Qualifies the subject of a reference. One without a context is in that of the referring schema. */
export const inContext = (context: string, subject: string): string =>
  parseContext(subject) ? subject : context + subject;

/**
 * Whether a schema's subjects belong to a topic. It is "possible" if they are unknown or name no topic, as under
 * RecordNameStrategy.
 */
export type SubjectFit = "own" | "possible" | "foreign";

export function subjectFit(
  { subjects }: { readonly subjects: readonly { readonly subject: string }[] },
  { name, role }: ValueSource,
  topic = name,
): SubjectFit {
  let fit: SubjectFit = subjects.length ? "foreign" : "possible";
  for (const { subject } of subjects) {
    // Record names have no hyphen, so this also splits subjects of TopicRecordNameStrategy.
    const [, owner, suffix] = /^(.*)-([^-]*)$/.exec(withoutContext(subject)) ?? [];
    if (owner === topic && suffix === role) return "own";
    if (owner === undefined || (owner === topic && suffix !== "key" && suffix !== "value")) fit = "possible";
  }
  return fit;
}

/** The topic that a dead-letter or retry record came from, according to its headers. */
export function originTopic({ headers }: ValueSource): string | undefined {
  for (const name of ORIGIN_HEADERS) {
    const value = headerValue(headers, name);
    if (value && value.length <= MAX_TOPIC_LENGTH) return utf8(value);
  }
  return undefined;
}

const MAX_TOPIC_LENGTH = 249;

/** Topics that this record may have been copied from, the likeliest first. */
export function sourceTopics(source: ValueSource): readonly string[] {
  const main = toMainTopic(source.name);
  const base = main === source.name ? main.replace(/[._-]replica$/i, "") : main;
  // MirrorMaker prepends the alias of the source cluster at each hop.
  const unmirrored = [1, 2].map((hops) => base.split(".").slice(hops).join("."));
  return [...new Set([originTopic(source) ?? "", base, ...unmirrored])].filter(
    (topic) => topic && topic !== source.name,
  );
}
