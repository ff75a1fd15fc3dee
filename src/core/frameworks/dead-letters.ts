// How dead letters and retries are named and marked, across frameworks.
import { utf8 } from "../bytes";
import type { ItemName } from "../contract/changes";
import type { RecordContent } from "../contract/log-changes";
import { CONNECT_ORIGIN_HEADER } from "./kafka-connect";
import { STREAMS_ORIGIN_HEADER } from "./kafka-streams";
import { SPRING_ATTEMPT_HEADER, SPRING_ORIGIN_HEADERS } from "./spring-kafka";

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

const WORDS = "(?:dl[qtx]|dead[^a-z]?letters?|poison|quarantine|malformed|invalid|unparsable)";
const DEAD_LETTERS = new RegExp(`(?:^|[^a-z])${WORDS}(?![a-z])`, "i");
/** This word counts only at the end of a topic's name: `error-reports` and the key `form_errors` hold ordinary data. */
const ERROR_TOPIC = /[._-]errors?$/i;
const RETRY_TOPIC = /[._-]retry(?:[._-]\d+[a-z]{0,3})*$/i;
const AFFIX = new RegExp(`^${WORDS}[._-]|[._-]${WORDS}$|${ERROR_TOPIC.source}|${RETRY_TOPIC.source}`, "i");

/** Whether a name says that what could not be processed is collected there. */
export const holdsDeadLetters = ({ path, member }: ItemName): boolean =>
  DEAD_LETTERS.test(path.replace(/([a-z])([A-Z])/g, "$1-$2")) || (member !== undefined && ERROR_TOPIC.test(path));

/** `orders` for a dead-letter or retry topic such as `orders.DLT` or `orders-retry-1000`; any other name stays. */
export const toMainTopic = (topic: string): string => topic.replace(AFFIX, "");

const COUNTER_HEADER = /(?:attempts?|retry|retries)(?:.?count)?$/i;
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
    if (name === SPRING_ATTEMPT_HEADER || (isRetryTopic && COUNTER_HEADER.test(name)))
      attempt = `${attempt ?? ""} ${value.subarray(0, MAX_COUNTER_BYTES).join()}`.slice(-MAX_ATTEMPT_LENGTH);
  }
  return attempt;
}
