import type { EditInput } from "../../../core/contract/edit";
import { parseDuration } from "../../../core/input/duration";
import { type Text, text } from "../../../core/text";
import { arePairs, HEADERS, type Pair, parsePairs } from "../../kit/pairs";

/** The properties of a message as the API takes them. */
export const PROPERTIES: Readonly<Record<string, "text" | "number">> = {
  app_id: "text",
  cluster_id: "text",
  content_encoding: "text",
  content_type: "text",
  correlation_id: "text",
  delivery_mode: "number",
  expiration: "text",
  message_id: "text",
  priority: "number",
  reply_to: "text",
  timestamp: "number",
  type: "text",
  user_id: "text",
};

export const PROPERTIES_INPUT: EditInput = {
  name: "properties",
  type: "text",
  label: text("Properties"),
  help: text(
    "For example “{0}”; write a semicolon in a value as “{1}”.",
    "content_type: application/json; priority: 5",
    "\\;",
  ),
  fallback: "delivery_mode: 2",
  optional: true,
  check: (answer) => checkPairs(answer, propertyProblem),
};

export const HEADERS_INPUT: EditInput = { ...HEADERS, check: (answer) => checkPairs(answer, headerProblem) };

/** Larger timestamps are most likely milliseconds. */
const MAX_TIMESTAMP_SECONDS = 99_999_999_999;
/** ten years, RabbitMQ's own limit */
const MAX_EXPIRATION_MS = 315_360_000_000;

const isIntegerUpTo = (value: string, max: number): boolean => /^\d+$/.test(value) && Number(value) <= max;

/** An expiration in milliseconds, as RabbitMQ takes it. A number without a unit, and invalid text, stay as they are. */
export function convertExpiration(value: string): string {
  const ms = /\p{L}/u.test(value) ? parseDuration(value) : undefined;
  return typeof ms === "number" ? String(ms) : value;
}

/** The management API does not check this limit of AMQP, which then applies on delivery. */
export const lengthProblem = (name: string, value: string): Text | undefined =>
  Buffer.byteLength(value) > 255 ? text("“{0}” is longer than 255 bytes", name) : undefined;

function checkPairs(answer: string, validatePair: (pair: Pair) => Text | undefined): Text | undefined {
  const pairs = parsePairs(answer, ":");
  if (!arePairs(pairs)) return pairs;
  const repeated = pairs.find((pair) => pairs.find(({ name }) => name === pair.name) !== pair);
  return repeated ? text("“{0}” is given more than once", repeated.name) : pairs.map(validatePair).find(Boolean);
}

export function propertyProblem({ name, value }: Pair): Text | undefined {
  if (!Object.hasOwn(PROPERTIES, name))
    return text("“{0}” is not one of the properties: {1}", name, Object.keys(PROPERTIES).join(", "));
  if (name === "delivery_mode" && !/^[12]$/.test(value))
    return text("delivery_mode must be 1 (transient) or 2 (persistent)");
  if (name === "priority" && !isIntegerUpTo(value, 255)) return text("priority must be a whole number from 0 to 255");
  if (name === "timestamp" && !isIntegerUpTo(value, MAX_TIMESTAMP_SECONDS))
    return text("The timestamp must be whole seconds since 1970, such as 1767225600.");
  if (name === "expiration" && !isIntegerUpTo(convertExpiration(value), MAX_EXPIRATION_MS))
    return text("The expiration must be whole milliseconds or a duration such as 2 hours, up to ten years.");
  return lengthProblem(name, value);
}

export const headerProblem = ({ name }: Pick<Pair, "name">): Text | undefined =>
  /^B?CC$/.test(name)
    ? text("“{0}” must be an array, which cannot be sent as a header", name)
    : lengthProblem(name, name);

export const parseProperties = (typed: string): readonly Pair[] =>
  parseValidPairs(typed).map(({ name, value }) => ({
    name,
    value: name === "expiration" ? convertExpiration(value) : value,
  }));

export function parseValidPairs(typedPairs: string): readonly Pair[] {
  const parsed = parsePairs(typedPairs, ":");
  return arePairs(parsed) ? parsed : [];
}
