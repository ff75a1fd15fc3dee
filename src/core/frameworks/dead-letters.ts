// How dead letters and retries are named and marked, across frameworks.
import { utf8 } from "../bytes";
import type { ItemName } from "../contract/changes";
import type { RecordContent } from "../contract/log-changes";
import { CONNECT_ORIGIN_HEADER } from "./kafka-connect";
import { STREAMS_ORIGIN_HEADER } from "./kafka-streams";
import { SPRING_ATTEMPT_HEADER, SPRING_ORIGIN_HEADERS, SPRING_RETRY_HEADER } from "./spring-kafka";

/** Headers with the topic that a record comes from. The last two are SmallRye's, and a usual one without a framework. */
export const ORIGIN_HEADERS: readonly string[] = [
  ...SPRING_ORIGIN_HEADERS,
  CONNECT_ORIGIN_HEADER,
  STREAMS_ORIGIN_HEADER,
  "dead-letter-topic",
  "original-topic",
];

/** Whether a header is among the diagnostics that Spring, Connect or Streams add to a dead letter. */
export const isDiagnosticHeader = (name: string): boolean => /^kafka_dlt-|^__\w+\.errors\./i.test(name);

/** Whether a framework has added a header because the record failed. The prefix is SmallRye's. */
export const isFailureHeader = (name: string): boolean =>
  isDiagnosticHeader(name) || SPRING_RETRY_HEADER.test(name) || name.startsWith("dead-letter-");

const TERMS = "(?:dl[qtx]|dead[^a-z]?letters?)";
const WORDS = `(?:${TERMS}|poison|quarantine|malformed|invalid|unparsable)`;
const DEAD_LETTERS = new RegExp(`(?:^|[^a-z])${WORDS}(?![a-z])`, "i");
/** This word counts only at the end of a topic's name: `error-reports` and the key `form_errors` hold ordinary data. */
const ERROR_TOPIC = /[._-]errors?$/i;
const RETRY_TOPIC = /[._-]retry(?:[._-]\d+[a-z]{0,3})*$/i;
const AFFIX = new RegExp(`^${WORDS}[._-]|[._-]${WORDS}$|${ERROR_TOPIC.source}|${RETRY_TOPIC.source}`, "i");

const splitCamelCase = (name: string): string => name.replace(/([a-z])([A-Z])/g, "$1-$2");

/** Whether a name says that what could not be processed is collected there. */
export const holdsDeadLetters = ({ path, member }: ItemName): boolean =>
  DEAD_LETTERS.test(splitCamelCase(path)) || (member !== undefined && ERROR_TOPIC.test(path));

const FAILURES = `(?:${WORDS}|dead|fail(?:ed|ures?)|errors?|reject(?:ed|s)|parked|parking.?lot)`;
const END = "(?:[^a-z](?:queue|q|topic|stream|list|v?\\d+))?$";
const MENTIONS_FAILURE = new RegExp(FAILURES, "i");
const ENDS_WITH_TERM = new RegExp(`(?:(?:^|[^a-z])${TERMS}|[^a-z](?:dead|poison))${END}`, "i");
/** The term is a whole level, as in `dlq.orders`. In `dlq-demo.orders`, it is part of the application's name. */
const HAS_TERM = new RegExp(`(?:^|[.:])${TERMS}[.:]|^${TERMS}[-_][a-z]+$`, "i");
const ENDS_WITH_FAILURE = new RegExp(`(?:^|[^a-z])${FAILURES}${END}`, "i");
const HAS_FAILURE = new RegExp(`(?:^|[^a-z])${FAILURES}(?![a-z])`, "i");

/** Whether the last level of a name says that its messages get another attempt: `orders.dlx.retry.5s`. */
export const holdsRetries = (name: string): boolean =>
  /(?:retry|retries|delay|wait|backoff|replay)[^.:]{0,20}(?:[.:]\d\w{0,9}){0,2}$|^retry[.:]/i.test(name) &&
  !ENDS_WITH_FAILURE.test(splitCamelCase(name));

/**
 * How strongly a name suggests dead letters: `orders.DLT` is certain, `orders.failed` likely, and `failed_logins`
 * possible. The last two may as well have the events of a correct program.
 */
export type NameEvidence = "certain" | "likely" | "possible";

export function classifyName({ path }: Pick<ItemName, "path">): NameEvidence | undefined {
  if (!MENTIONS_FAILURE.test(path) || holdsRetries(path)) return undefined;
  const name = splitCamelCase(path);
  if (ENDS_WITH_TERM.test(name) || HAS_TERM.test(name)) return "certain";
  if (ENDS_WITH_FAILURE.test(name)) return "likely";
  return HAS_FAILURE.test(name) ? "possible" : undefined;
}

/** `orders` for a dead-letter or retry topic such as `orders.DLT` or `orders-retry-1000`; any other name stays. */
export const toMainTopic = (topic: string): string => topic.replace(AFFIX, "");

export const isAttemptCounter = (name: string): boolean => /(?:attempts?|retry|retries)(?:.?count)?$/i.test(name);

const MAX_COUNTER_BYTES = 8;
/** Each retry may append its counter to the earlier ones, so only the last ones are kept. */
const MAX_ATTEMPT_LENGTH = 100;

/**
 * What tells a retry from other attempts at the same record; undefined if it is none. A counter other than Spring's
 * needs a retry topic, since elsewhere it may be that of a producer that has sent its record twice.
 */
export function readAttempt(topic: string, headers: RecordContent["headers"]): string | undefined {
  if (!headers.length) return undefined;
  const isRetryTopic = RETRY_TOPIC.test(topic);
  let attempt: string | undefined;
  for (const { key, value } of headers) {
    if (!value || !(isRetryTopic || key.length === SPRING_ATTEMPT_HEADER.length)) continue;
    const name = utf8(key) ?? "";
    if (name === SPRING_ATTEMPT_HEADER || (isRetryTopic && isAttemptCounter(name)))
      attempt = `${attempt ?? ""} ${value.subarray(0, MAX_COUNTER_BYTES).join()}`.slice(-MAX_ATTEMPT_LENGTH);
  }
  return attempt;
}
