import { shown } from "../../../core/bytes";
import { inSlices } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { DecodeError } from "../../../decoders/budget";
import { parseJson } from "../../../decoders/values/json";
import type { HttpClient, RequestOptions } from "../../kit/http/client";
import type { RabbitRequest } from "../allowed";
import { parseArray } from "./parse-array";

/** A JSON object as the server has written it: any field may be absent or of another type. */
export type Fields = Readonly<Record<string, unknown>>;

/** Asks the management API. */
export class Api {
  constructor(private readonly http: HttpClient<RabbitRequest>) {}

  allowing(requests: readonly RabbitRequest[]): Api {
    return new Api(this.http.allowing(requests));
  }

  async object(request: RabbitRequest, names: readonly string[], signal: AbortSignal, options?: RequestOptions) {
    const response = await this.http.json(request, addressable(names), signal, options);
    if (isFields(response)) return response;
    throw this.http.unexpected(JSON.stringify(response));
  }

  /** @param columns the only fields that are wanted, which spares the server most of the work */
  async list(
    request: RabbitRequest,
    names: readonly string[],
    signal: AbortSignal,
    columns?: string,
    more: Readonly<Record<string, string>> = {},
  ) {
    const query = columns === undefined ? more : { ...more, columns };
    const response = await this.http.json(request, addressable(names), signal, { query });
    if (Array.isArray(response)) return response.filter(isFields);
    throw this.http.unexpected(JSON.stringify(response));
  }

  /** A list that may have megabytes. It is parsed in slices, and only what `parse` returns is kept. */
  async longList<T>(
    request: RabbitRequest,
    signal: AbortSignal,
    options: RequestOptions,
    parse: (fields: Fields) => T,
  ): Promise<readonly T[]> {
    const response = await this.http.send(request, [], signal, options);
    const items = await inSlices(
      parseArray(response.bytes, (item) => parse(fieldsIn(item))),
      signal,
    );
    if (items) return items;
    throw this.http.unexpected(response.text);
  }

  /** The answer with every digit of its numbers, for documents. */
  async exact(
    request: RabbitRequest,
    names: readonly string[],
    signal: AbortSignal,
    options?: RequestOptions,
  ): Promise<Decoded> {
    const response = await this.http.send(request, addressable(names), signal, options);
    try {
      return parseJson(response.text);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      throw this.http.unexpected(response.text);
    }
  }

  async send(
    request: RabbitRequest,
    names: readonly string[],
    signal: AbortSignal,
    options?: RequestOptions,
  ): Promise<void> {
    await this.http.send(request, addressable(names), signal, options);
  }

  close(): void {
    this.http.close();
  }
}

/** The server takes the names `.` and `..` for parts of the path, however they are escaped. */
function addressable(names: readonly string[]): readonly string[] {
  const lost = names.find(isDots);
  if (lost === undefined) return names;
  throw new Failure({
    code: "unsupported",
    what: text("RabbitMQ's management API does not support the name “{0}”.", lost),
    fix: text("Use rabbitmqctl instead."),
  });
}

export const isDots = (name: string): boolean => name === "." || name === "..";

const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** The fields of an object within an answer; none if it is something else. */
export const fieldsIn = (value: unknown): Fields => (isFields(value) ? value : {});

/** The text of a field; empty if there is none. */
export function textIn(fields: Fields, name: string): string {
  const value = fields[name];
  return typeof value === "string" ? value : "";
}

/** The strings of a field that is a list; undefined if it is none. */
export function textsIn(fields: Fields, name: string): readonly string[] | undefined {
  const value = fields[name];
  return Array.isArray(value) ? value.filter((item) => typeof item === "string") : undefined;
}

/** A number, also of a field within others: `message_stats.publish_details.rate`. Undefined if it is not known. */
export function numberIn(fields: Fields, path: string): number | undefined {
  let value: unknown = fields;
  for (const name of path.split(".")) value = isFields(value) ? value[name] : undefined;
  return typeof value === "number" && Number.isFinite(value) ? value : undefined;
}

/** A number of things. Undefined if it is not known, or cannot be one. */
export function countIn(fields: Fields, path: string): number | undefined {
  const value = numberIn(fields, path);
  return Number.isSafeInteger(value) ? value : undefined;
}

/** A number that arguments and policies set for a queue. Where both do, the lower one counts. */
export function settingIn(queue: Fields, name: string): number | undefined {
  const given = [
    numberIn(fieldsIn(queue.arguments), `x-${name}`),
    numberIn(fieldsIn(queue.effective_policy_definition), name),
  ].filter((value) => value !== undefined);
  return given.length ? Math.min(...given) : undefined;
}

/** The entries of an object, in one line: `x-max-length: 10, x-queue-type: quorum`. Undefined if it has none. */
export function pairsIn(fields: Fields, name: string): string | undefined {
  const value = fields[name];
  const pairs = isFields(value) ? Object.entries(value) : [];
  if (!pairs.length) return undefined;
  return pairs.map(([key, one]) => shown(`${key}: ${typeof one === "string" ? one : JSON.stringify(one)}`)).join(", ");
}
