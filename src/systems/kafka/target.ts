import { type Address, child, segmentText } from "../../core/address";
import type { LagTarget } from "../../core/contract/lag";
import { Failure } from "../../core/failure";
import { type Text, text } from "../../core/text";

/** What an address below a Kafka connection refers to. */
export type KafkaTarget =
  | { readonly is: "root" }
  | { readonly is: "topics" }
  | { readonly is: "topic"; readonly topic: string }
  | { readonly is: "configuration"; readonly topic: string }
  | { readonly is: "partition"; readonly topic: string; readonly partition: number }
  | { readonly is: "record"; readonly topic: string; readonly partition: number; readonly offset: bigint }
  | { readonly is: "groups" }
  | { readonly is: "group"; readonly group: string }
  | { readonly is: "member"; readonly group: string; readonly member: string }
  | { readonly is: "brokers" }
  | { readonly is: "broker"; readonly id: number }
  | SchemaTarget;

/** `ofTopic` is set in the rows below a topic. */
export type SchemaTarget = { readonly ofTopic: string | undefined } & (
  | { readonly is: "schemas" }
  | { readonly is: "subject"; readonly subject: string }
  | { readonly is: "version"; readonly subject: string; readonly version: number }
);

export type SubjectTarget = Exclude<SchemaTarget, { is: "schemas" }>;

export const isSchemaTarget = (target: KafkaTarget): target is SchemaTarget => "ofTopic" in target;

/** the segment of the list of subjects, below the connection and below a topic */
export const SCHEMAS = "schemas";

/** the segment of a topic's configuration, beside the numbers of its partitions */
export const CONFIGURATION = "configuration";

/** undefined if the address is not valid */
export function parseTarget({ path }: Address): KafkaTarget | undefined {
  const names = path.map(segmentText);
  if (!names.every((name) => name !== undefined) || path.includes("")) return undefined;
  const [kind, first, second, third] = names;
  if (kind === undefined) return { is: "root" };
  if (kind === SCHEMAS) return schemaTarget(undefined, names.slice(1));
  if (kind === "topics" && second === SCHEMAS && TOPIC_NAME.test(first ?? ""))
    return schemaTarget(first, names.slice(3));
  if (names.length === 1)
    return kind === "topics" || kind === "groups" || kind === "brokers" ? { is: kind } : undefined;
  if (first === undefined || names.length > 4) return undefined;
  if (kind === "topics") return targetInTopic(first, second, third);
  if (names.length > 3) return undefined;
  if (kind === "groups") {
    return second === undefined ? { is: "group", group: first } : { is: "member", group: first, member: second };
  }
  const id = wholeNumber(first, 2n ** 31n - 1n);
  return kind === "brokers" && id !== undefined && second === undefined ? { is: "broker", id: Number(id) } : undefined;
}

/** Like `parseTarget`, but throws if the address is not valid. */
export function requireTarget(address: Address): KafkaTarget {
  const target = parseTarget(address);
  if (target) return target;
  throw new Failure({
    code: "notFound",
    what: text("Invalid Kafka address: {0}", address.path.join("/")),
    fix: text("Addresses look like {0} or {1}.", "topics/orders/0/42", "groups/orders-service"),
  });
}

/** `orders`, `orders/2`, `orders/2@1042`; also `orders-2@1042`, as Kafka's own logs write it. */
export function parseRecord(typed: string, root: Address): Address | Text {
  const match = /^([A-Za-z0-9._-]+?)(?:[/-](\d{1,10})@(\d{1,19})|\/(\d{1,10}))?\/?$/.exec(typed.trim());
  const [, topic, partition, offset, only] = match ?? [];
  if (!topic) return text("Type {0}, {1} or {2}", "orders", "orders/2", "orders/2@1042");
  const numbers = [partition ?? only, offset].filter((number) => number !== undefined);
  return child(root, "topics", topic, ...numbers.map((number) => BigInt(number).toString()));
}

export const parseGroup = (typed: string, root: Address): Address | Text =>
  typed.trim() ? child(root, "groups", typed.trim()) : text("Type a consumer group ID");

/** The rows of a topic stand for the topic, those of a group for the group. */
export function parseLagTarget({ path: [list, name] }: Address): LagTarget {
  const known = name === undefined ? undefined : segmentText(name);
  if (known === undefined) return {};
  return list === "groups" ? { group: known } : list === "topics" ? { topic: known } : {};
}

function schemaTarget(
  ofTopic: string | undefined,
  [subject, segment, extra]: readonly string[],
): SchemaTarget | undefined {
  if (subject === undefined) return { is: "schemas", ofTopic };
  if (segment === undefined) return { is: "subject", ofTopic, subject };
  const version = segment.startsWith("v") ? wholeNumber(segment.slice(1), 2n ** 31n - 1n) : undefined;
  if (version === undefined || extra !== undefined) return undefined;
  return { is: "version", ofTopic, subject, version: Number(version) };
}

/** Anything else is not a valid topic name, and some brokers fail on a request with one. */
const TOPIC_NAME = /^[A-Za-z0-9._-]{1,249}$/;

function targetInTopic(topic: string, second: string | undefined, third: string | undefined): KafkaTarget | undefined {
  if (!TOPIC_NAME.test(topic)) return undefined;
  if (second === undefined) return { is: "topic", topic };
  if (second === CONFIGURATION) return third === undefined ? { is: "configuration", topic } : undefined;
  const partition = wholeNumber(second, 2n ** 31n - 1n);
  if (partition === undefined) return undefined;
  if (third === undefined) return { is: "partition", topic, partition: Number(partition) };
  const offset = wholeNumber(third, 2n ** 63n - 1n);
  return offset === undefined ? undefined : { is: "record", topic, partition: Number(partition), offset };
}

/** Accepts only the normal form of a number, so that everything has one address. */
function wholeNumber(text: string, max: bigint): bigint | undefined {
  if (!/^(0|[1-9]\d{0,18})$/.test(text)) return undefined;
  const value = BigInt(text);
  return value <= max ? value : undefined;
}
