import type { Gap } from "../../../core/contract/coverage";
import { gap } from "../../../core/coverage";
import { text } from "../../../core/text";
import { arrayIn, bytesIn, pairsIn, type Reply, textIn } from "../client/replies";
import {
  listJson,
  memberJson,
  numberJson,
  objectJson,
  type Pair,
  scoredJson,
  streamEntryJson,
} from "../values/json-text";
import type { KeyReader } from "../values/key-reader";
import type { ReadCall } from "./read-call";
import { MAX_RESPONSE_BYTES } from "./size-check";

/** Items of one list that are shown. Some responses have no size check, and a key can grow after it. */
const MAX_ITEMS = 50_000;
const SHORTENED = gap(text("A part of the response is left out. Open the key to see all of it."));

const indent = (json: string): string => json.replaceAll("\n", "\n  ");
const formatList = (items: readonly string[]): string => listJson(items.map(indent));

export const formatObject = (members: readonly (readonly [name: string, json: string])[]): string =>
  objectJson(members.map(([name, json]) => `${JSON.stringify(name)}: ${indent(json)}`));

/** Writes a response as JSON, with stored values as the decoded document of their key has them. */
export class ResponseJson {
  private left = 2 * MAX_RESPONSE_BYTES;
  private isShortened = false;

  /** @param readers one for each key of the call */
  constructor(
    private readonly call: ReadCall,
    private readonly readers: readonly KeyReader[],
  ) {}

  get gaps(): readonly Gap[] {
    return this.isShortened ? [SHORTENED] : [];
  }

  async format(reply: Reply): Promise<string> {
    if (!this.call.has("cursor")) return this.formatBody(reply);
    const [cursor = null, items = null] = arrayIn(reply);
    return formatList([await this.formatAny(cursor), await this.formatBody(items)]);
  }

  private formatBody(reply: Reply): Promise<string> {
    const { call, readers } = this;
    const [reader] = readers;
    const shape = call.has("WITHVALUES") ? "pairs" : call.has("NOVALUES") ? "fields" : call.spec.shape;
    if (shape === "lines") return this.formatAny(textIn(reply).split(/\r?\n/).filter(Boolean).map(bytesIn));
    if (!reader || !shape || reply === null) return this.formatAny(reply);
    if (call.has("WITHSCORES") || call.name === "ZSCAN")
      return this.formatEach(pairsIn(arrayIn(reply)), async ([member, score]) =>
        scoredJson(await this.formatAny(member, reader), textIn(score)),
      );
    switch (shape) {
      case "perKey":
        return this.formatEach(arrayIn(reply), (value, at) => this.formatAny(value, readers[at]));
      case "fields":
        return this.formatAny(reply, { member: async (name) => (await reader.decodeName(name)) ?? memberJson(name) });
      case "pairs":
        return this.formatPairs(arrayIn(reply), reader);
      case "places":
        return this.formatEach(arrayIn(reply), (place) =>
          Array.isArray(place)
            ? this.formatEach(arrayIn(place), (part, at) => this.formatAny(part, at === 0 ? reader : undefined))
            : this.formatAny(place, reader),
        );
      case "entries":
        return this.formatEntries(reply, reader);
      case "streams":
        return this.formatEach(arrayIn(reply).map(arrayIn), async ([name = null, entries = null]) => {
          const own = readers.find(({ key }) => key.equals(bytesIn(name))) ?? reader;
          return formatList([await this.formatAny(name), await this.formatEntries(entries, own)]);
        });
      case "facts":
        return this.formatFacts(reply, reader);
      default:
        return this.formatAny(reply, reader);
    }
  }

  /** @param reader absent: nothing is decoded */
  private async formatAny(reply: Reply, reader?: Pick<KeyReader, "member">): Promise<string> {
    if (reply === null) return "null";
    if (typeof reply === "string") return numberJson(reply);
    if (!Buffer.isBuffer(reply)) return this.formatEach(reply, (item) => this.formatAny(item, reader));
    // A member comes indented for a list.
    const json = reader ? (await reader.member(reply)).replaceAll("\n  ", "\n") : memberJson(reply);
    this.left -= json.length;
    this.isShortened ||= json.startsWith('{ "clipped": ') || json.includes('"$omitted": ');
    return json;
  }

  private async formatPairs(items: readonly Reply[], reader: KeyReader, added: readonly Pair[] = []): Promise<string> {
    const toPair = async ([name, value]: readonly [Reply, Reply]): Promise<Pair> => [
      bytesIn(name),
      indent(await this.formatAny(value, reader)),
    ];
    return reader.pairs([...(await this.mapWithinLimits(pairsIn(items), toPair)), ...added]);
  }

  private formatEntries(entries: Reply, reader: KeyReader): Promise<string> {
    return this.formatEach(arrayIn(entries), (entry) => this.formatEntry(entry, reader));
  }

  private async formatEntry(entry: Reply, reader: KeyReader): Promise<string> {
    const [id, fields] = arrayIn(entry);
    const items = arrayIn(fields);
    return streamEntryJson(textIn(id), await this.formatPairs(items, reader, await reader.unpacked(items)));
  }

  /** Names and values in turn, or a list of such lists, as XINFO has them. */
  private async formatFacts(reply: Reply, reader: KeyReader): Promise<string> {
    const items = arrayIn(reply);
    if (items.every(Array.isArray)) return this.formatEach(items, (item) => this.formatFacts(item, reader));
    const formatFact = (name: string, value: Reply) => {
      if (!Array.isArray(value)) return this.formatAny(value);
      if (name === "groups" || name === "consumers") return this.formatFacts(value, reader);
      if (name === "entries") return this.formatEntries(value, reader);
      return name.endsWith("-entry") ? this.formatEntry(value, reader) : this.formatAny(value);
    };
    return formatObject(
      await this.mapWithinLimits(
        pairsIn(items),
        async ([name, value]) => [textIn(name), await formatFact(textIn(name), value)] as const,
      ),
    );
  }

  private async formatEach<T>(items: readonly T[], format: (item: T, at: number) => Promise<string>): Promise<string> {
    return formatList(await this.mapWithinLimits(items, format));
  }

  private async mapWithinLimits<T, R>(items: readonly T[], map: (item: T, at: number) => Promise<R>): Promise<R[]> {
    const results: R[] = [];
    for (const [at, item] of items.entries()) {
      if (at >= MAX_ITEMS || this.left <= 0) break;
      results.push(await map(item, at));
    }
    this.isShortened ||= results.length < items.length;
    return results;
  }
}
