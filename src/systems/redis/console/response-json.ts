import type { Gap } from "../../../core/contract/coverage";
import { gap } from "../../../core/coverage";
import { isSecretName } from "../../../core/secrets/secret-names";
import { text } from "../../../core/text";
import { arrayIn, bytesIn, pairsIn, type Reply, textIn } from "../client/replies";
import { shortestScore } from "../values/entry-target";
import {
  listJson,
  memberJson,
  numberJson,
  objectJson,
  type Pair,
  scoredJson,
  streamEntryJson,
} from "../values/json-text";
import type { MemberWriter } from "../values/member-writer";
import { parseProperties } from "../values/properties";
import type { ConsoleCall } from "./call";
import { MAX_RESPONSE_BYTES } from "./size-check";

/** Items of one list that are shown. Some responses have no size check, and a key can grow after it. */
const MAX_ITEMS = 50_000;
const SHORTENED = gap(text("A part of the response is left out. Open the key to see all of it."));

/** Valkey has `primaryauth` beside `masterauth`, and modules add settings of their own. */
const isSecretSetting = (name: string): boolean => isSecretName(name) || name.endsWith("auth");

const indent = (json: string): string => json.replaceAll("\n", "\n  ");
export const formatList = (items: readonly string[]): string => listJson(items.map(indent));

export const formatObject = (members: readonly (readonly [name: string, json: string])[]): string =>
  objectJson(members.map(([name, json]) => `${JSON.stringify(name)}: ${indent(json)}`));

/** Writes a response as JSON, with stored values decoded as in the document of their key. */
export class ResponseJson {
  private left = 2 * MAX_RESPONSE_BYTES;
  private isShortened = false;

  /** @param writers one for each key of the call */
  constructor(
    private readonly call: ConsoleCall,
    private readonly writers: readonly MemberWriter[],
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
    const { call, writers } = this;
    const [writer] = writers;
    const shape =
      call.spec.shape && call.has("WITHVALUES") ? "pairs" : call.has("NOVALUES") ? "fields" : call.spec.shape;
    if (shape === "lines") return this.formatAny(textIn(reply).split(/\r?\n/).filter(Boolean).map(bytesIn));
    if (shape === "settings") return this.formatSettings(reply);
    if (shape === "properties") return this.formatProperties(reply);
    if (!writer || !shape || reply === null) return this.formatAny(reply);
    if (call.has("WITHSCORES") || call.name === "ZSCAN")
      return this.formatEach(pairsIn(arrayIn(reply)), async ([member, score]) =>
        scoredJson(await this.formatAny(member, writer), shortestScore(textIn(score))),
      );
    switch (shape) {
      case "perKey":
        return this.formatEach(arrayIn(reply), (value, at) => this.formatAny(value, writers[at]));
      case "fields":
        return this.formatAny(reply, { member: async (name) => (await writer.decodeName(name)) ?? memberJson(name) });
      case "pairs":
        return this.formatPairs(arrayIn(reply), writer);
      case "places":
        return this.formatEach(arrayIn(reply), (place) =>
          Array.isArray(place)
            ? this.formatEach(arrayIn(place), (part, at) => this.formatAny(part, at === 0 ? writer : undefined))
            : this.formatAny(place, writer),
        );
      case "entries":
        return this.formatEntries(reply, writer);
      case "streams":
        return this.formatEach(arrayIn(reply).map(arrayIn), async ([name = null, entries = null]) => {
          const own = writers.find(({ key }) => key.equals(bytesIn(name))) ?? writer;
          return formatList([await this.formatAny(name), await this.formatEntries(entries, own)]);
        });
      case "facts":
        return this.formatFacts(reply, writer);
      default:
        return this.formatAny(reply, writer);
    }
  }

  /** @param writer absent: nothing is decoded */
  private async formatAny(reply: Reply, writer?: Pick<MemberWriter, "member">): Promise<string> {
    if (reply === null) return "null";
    if (typeof reply === "string") return numberJson(reply);
    if (!Buffer.isBuffer(reply)) return this.formatEach(reply, (item) => this.formatAny(item, writer));
    // A member comes indented for a list.
    const json = writer ? (await writer.member(reply, true)).replaceAll("\n  ", "\n") : memberJson(reply);
    this.left -= json.length;
    this.isShortened ||= json.startsWith('{ "clipped": ') || json.includes('"$omitted": ');
    return json;
  }

  private async formatProperties(reply: Reply): Promise<string> {
    const properties = [...parseProperties(reply)];
    if (!properties.length) return this.formatAny(reply);
    return formatObject(
      await this.mapWithinLimits(properties, async ([name, value]) => [name, await this.formatAny(value)] as const),
    );
  }

  private async formatSettings(reply: Reply): Promise<string> {
    const settings = pairsIn(arrayIn(reply)).map(([name, value]) => [textIn(name), bytesIn(value)] as const);
    return formatObject(
      settings
        .sort(([one], [other]) => (one < other ? -1 : 1))
        .map(([name, value]) => [name, value.length && isSecretSetting(name) ? '"(redacted)"' : memberJson(value)]),
    );
  }

  private async formatPairs(
    items: readonly Reply[],
    writer: MemberWriter,
    added: readonly Pair[] = [],
  ): Promise<string> {
    const toPair = async ([name, value]: readonly [Reply, Reply]): Promise<Pair> => [
      bytesIn(name),
      indent(await this.formatAny(value, writer)),
    ];
    return writer.pairs([...(await this.mapWithinLimits(pairsIn(items), toPair)), ...added]);
  }

  private formatEntries(entries: Reply, writer: MemberWriter): Promise<string> {
    return this.formatEach(arrayIn(entries), (entry) => this.formatEntry(entry, writer));
  }

  private async formatEntry(entry: Reply, writer: MemberWriter): Promise<string> {
    const [id, fields] = arrayIn(entry);
    const items = arrayIn(fields);
    return streamEntryJson(textIn(id), await this.formatPairs(items, writer, await writer.unpacked(items)));
  }

  /** Names and values in turn, or a list of such lists, as XINFO has them. */
  private async formatFacts(reply: Reply, writer: MemberWriter): Promise<string> {
    const items = arrayIn(reply);
    if (items.every(Array.isArray)) return this.formatEach(items, (item) => this.formatFacts(item, writer));
    const formatFact = (name: string, value: Reply) => {
      if (!Array.isArray(value)) return this.formatAny(value);
      if (name === "groups" || name === "consumers") return this.formatFacts(value, writer);
      if (name === "entries") return this.formatEntries(value, writer);
      return name.endsWith("-entry") ? this.formatEntry(value, writer) : this.formatAny(value);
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
