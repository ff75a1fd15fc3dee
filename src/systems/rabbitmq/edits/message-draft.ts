// The document in which a new message is written.

import type { Address } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Template } from "../../../core/contract/edit";
import { orUnknown } from "../../../core/failure";
import { size, type Text, text } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import {
  isBytes,
  missingField,
  requireBinary,
  requireFields,
  requireText,
  unknownField,
} from "../../../decoders/encode/input-values";
import { compactJson, type Input, parseInput } from "../../../decoders/encode/json-input";
import { InputError, Problems } from "../../../decoders/encode/problems";
import type { Pair } from "../../kit/pairs";
import { textIn } from "../client/api";
import type { RabbitEditContext } from "./context";
import { type NewMessage, resolveDestination } from "./publish";
import { convertExpiration, headerProblem, lengthProblem, propertyProblem } from "./publish-inputs";

/** The document is parsed after each change. */
const MAX_LENGTH = 8 * 1024 * 1024;

export async function writeTemplate({ api, signal }: RabbitEditContext, address: Address): Promise<Template> {
  const { is, vhost, name } = resolveDestination([address]);
  const request = "GET /api/exchanges/{vhost}/{exchange}/bindings/source";
  const bindings =
    is === "exchange" && name ? await api.list(request, [vhost, name], signal, "routing_key").catch(orUnknown) : [];
  const keys = [...new Set(bindings?.map((binding) => textIn(binding, "routing_key")))].filter(Boolean);
  const message = {
    payload: {},
    ...(is === "exchange" && { routing_key: keys.find((key) => !/[*#]/.test(key)) ?? "" }),
    properties: { content_type: "application/json", delivery_mode: 2 },
    headers: {},
  };
  return {
    notes: [
      text("The payload is sent as JSON. Write a string for plain text, or {0} for bytes.", '{ "base64": "…" }'),
      ...(keys.length ? [text("Bound keys: {0}", abbreviateNames(keys.map((key) => shown(key))))] : []),
    ],
    content: `${JSON.stringify(message, undefined, 2)}\n`,
    isCopy: false,
  };
}

/** The message is absent if there is a problem. */
export function readDraft(addresses: readonly Address[], document: string) {
  const problems = new Problems();
  const message = problems.catch(() =>
    parseMessage(document, resolveDestination(addresses).is === "exchange", problems),
  );
  return { message: problems.errorCount ? undefined : message, problems: problems.all };
}

function parseMessage(document: string, hasKey: boolean, problems: Problems): NewMessage {
  if (document.length > MAX_LENGTH)
    throw new InputError(
      { offset: 0, length: 1 },
      text("The document is larger than {0}. Use “Publish from File…”.", size(MAX_LENGTH)),
    );
  const root = parseInput(document);
  const fields = requireFields(root);
  const known = ["payload", ...(hasKey ? ["routing_key"] : []), "properties", "headers"];
  for (const [name, field] of fields) if (!known.includes(name)) problems.add(field.name, unknownField(name, known));
  const [payload, key] = [fields.get("payload")?.value, fields.get("routing_key")?.value];
  if (!payload) throw new InputError(root, missingField("payload"));
  const parseAll = <T>(section: string, parse: (name: string, input: Input) => T): T[] => {
    const input = fields.get(section)?.value;
    return [...(input ? requireFields(input) : [])].flatMap(
      ([name, { value }]) => problems.catch(() => [parse(name, value)]) ?? [],
    );
  };
  const routingKey = key ? requireText(key) : "";
  assertValid(key ?? root, lengthProblem("routing_key", routingKey));
  return {
    routingKey,
    properties: parseAll("properties", parseProperty),
    headers: parseAll("headers", parseHeader),
    content: isBytes(payload)
      ? requireBinary(payload)
      : Buffer.from(payload.type === "string" ? requireText(payload) : compactJson(payload)),
  };
}

function parseProperty(name: string, input: Input): Pair {
  const value = input.type === "number" ? input.digits : requireText(input);
  assertValid(input, propertyProblem({ name, value }));
  return { name, value: name === "expiration" ? convertExpiration(value) : value };
}

function parseHeader(name: string, input: Input): NewMessage["headers"][number] {
  assertValid(input, headerProblem({ name }));
  if (input.type === "string") return { name, value: requireText(input) };
  if (input.type === "boolean") return { name, value: input.value };
  if (input.type === "number" && /^-?\d{1,15}$/.test(input.digits)) return { name, value: Number(input.digits) };
  throw new InputError(input, text("Expected a string, true, false, or an integer of up to 15 digits."));
}

function assertValid(input: Input, problem: Text | undefined): void {
  if (problem) throw new InputError(input, problem);
}
