// The documents of arrays, and of module types other than JSON: the server's facts, and a bounded part of the content.
import { shown } from "../../../core/bytes";
import { count, type Text, text } from "../../../core/text";
import type { Piece } from "../../kit/document-part";
import { ifRefused } from "../client/refusals";
import { arrayIn, bytesIn, bytesListIn, numberIn, pairsIn, type Reply, textIn } from "../client/replies";
import { quoteWord } from "../commands/quote-word";
import { listJson, memberJson, numberJson, objectJson } from "../values/json-text";
import { elementsAtOnce, type KeyReader } from "../values/key-reader";
import type { MemberWriter } from "../values/member-writer";
import { parseProperties } from "../values/properties";
import { MAX_ELEMENTS } from "../values/types";

/** The highest position that an array can have. */
const LAST_POSITION = `${2n ** 64n - 2n}`;

type Properties = ReadonlyMap<string, Reply>;

interface Content {
  /** Members of the document, as JSON. */
  readonly fields: readonly string[];
  readonly notice: Text;
  /** It is absent if `fields` has all of the value. */
  readonly omitted?: Text;
}

interface ModuleType {
  /** The command that returns the facts. */
  readonly info?: string;
  /** A command for the console, and its arguments after the key. */
  readonly example: readonly [name: string, args: string];
  /** Absent: the type cannot list what was added to it. */
  readonly read?: (reader: KeyReader, info: Properties, members: MemberWriter) => Promise<Content | undefined>;
}

/** By the name that TYPE returns. */
const MODULE_TYPES: ReadonlyMap<string, ModuleType> = new Map<string, ModuleType>([
  ["array", { info: "ARINFO", example: ["ARGETRANGE", "0 99"], read: readArray }],
  ["vectorset", { info: "VINFO", example: ["VSIM", "ELE element WITHSCORES"], read: readVectorSet }],
  ["TSDB-TYPE", { info: "TS.INFO", example: ["TS.RANGE", "- + COUNT 100"], read: readTimeSeries }],
  ["TopK-TYPE", { info: "TOPK.INFO", example: ["TOPK.LIST", "WITHCOUNT"], read: readTopItems }],
  ["MBbloom--", { info: "BF.INFO", example: ["BF.EXISTS", "item"] }],
  ["MBbloomCF", { info: "CF.INFO", example: ["CF.EXISTS", "item"] }],
  ["CMSk-TYPE", { info: "CMS.INFO", example: ["CMS.QUERY", "item"] }],
  // A quantile makes the server merge the digest's buffer, so a click does not ask for one.
  ["TDIS-TYPE", { info: "TDIGEST.INFO", example: ["TDIGEST.QUANTILE", "0.5 0.99"] }],
  ["trietype0", { example: ["FT.SUGGET", "prefix"] }],
]);

/** @param isForDisplay adds the command for the console, which a search must not take for stored data */
export async function readModuleType(
  reader: KeyReader,
  members: MemberWriter,
  type: string,
  isForDisplay?: boolean,
): Promise<Piece> {
  const name = shown(type);
  const memory = await reader.memory();
  const fields = [`"type": ${JSON.stringify(name)}`, ...(memory === undefined ? [] : [`"memoryBytes": ${memory}`])];
  const known = MODULE_TYPES.get(type);
  const unread = text("Values of the module type {0} cannot be read.", name);
  if (!known) {
    const notice = text("{0} is a module type: read it with redis-cli and the module's own commands", name);
    return { json: `{ ${fields.join(", ")} }`, omitted: unread, notice };
  }
  const info = parseProperties(known.info && (await reader.ask(known.info).catch(ifRefused)));
  const content = await known.read?.(reader, info, members).catch(ifRefused);
  const [command, args] = known.example;
  if (isForDisplay) fields.push(`"command": ${JSON.stringify(`${command} ${quoteWord(reader.key)} ${args}`)}`);
  const facts = [...info].map(([fact, value]) => `${JSON.stringify(fact)}: ${formatFact(value)}`);
  if (facts.length) fields.push(`"info": ${objectJson(facts, "  ")}`);
  const withoutContent = known.read
    ? text("The server refused to return the content")
    : text("This type cannot list its items: query it with {0} in the console", command);
  return {
    json: objectJson([...fields, ...(content?.fields ?? [])]),
    omitted: content ? content.omitted : unread,
    notice: content?.notice ?? withoutContent,
  };
}

function formatFact(value: Reply): string {
  if (value === null) return "null";
  if (typeof value === "string") return numberJson(value);
  return Buffer.isBuffer(value) ? memberJson(value) : `[${value.map(formatFact).join(", ")}]`;
}

const findNumber = (info: Properties, name: string): number | undefined =>
  info.has(name) ? numberIn(info.get(name)) : undefined;

const countOrUnknown = (total: number | undefined) => (total === undefined ? "?" : count(total));

const onlyPartOf = (type: string): Text => text("Of a large value of the type {0}, only a part is read.", type);

async function readArray(reader: KeyReader, info: Properties, members: MemberWriter): Promise<Content> {
  const total = findNumber(info, "count");
  const found = await reader.ask("ARSCAN", "0", LAST_POSITION, "LIMIT", `${await elementsAtOnce(reader, total)}`);
  const elements: string[] = [];
  for (const [position, value] of arrayIn(found).map(arrayIn))
    elements.push(
      `${JSON.stringify(textIn(position))}: ${(await members.member(bytesIn(value))).replaceAll("\n", "\n  ")}`,
    );
  return {
    fields: [`"elements": ${objectJson(elements, "  ")}`],
    omitted: elements.length === total ? undefined : onlyPartOf("array"),
    notice:
      elements.length === total
        ? text("All elements, by position")
        : text("The first {0} of {1} elements, by position", count(elements.length), countOrUnknown(total)),
  };
}

async function readTimeSeries(reader: KeyReader, info: Properties): Promise<Content> {
  const samples = arrayIn(await reader.ask("TS.REVRANGE", "-", "+", "COUNT", `${MAX_ELEMENTS}`))
    .map(arrayIn)
    .map(([time, value]) => `{ "timestamp": ${numberJson(textIn(time))}, "value": ${numberJson(textIn(value))} }`);
  return {
    fields: [`"samples": ${listJson(samples, "  ")}`],
    omitted:
      samples.length < MAX_ELEMENTS || samples.length === findNumber(info, "totalSamples")
        ? undefined
        : onlyPartOf("TSDB-TYPE"),
    notice: text(
      "The newest {0} of {1} samples",
      count(samples.length),
      countOrUnknown(findNumber(info, "totalSamples")),
    ),
  };
}

/** TOPK.LIST has no limit, so it is sent only if the list is known to be short. */
async function readTopItems(reader: KeyReader, info: Properties): Promise<Content | undefined> {
  const total = findNumber(info, "k");
  if (total === undefined) return undefined;
  if (total > MAX_ELEMENTS)
    return {
      fields: [],
      omitted: onlyPartOf("TopK-TYPE"),
      notice: text("Too many items to show: list them with {0} in the console", "TOPK.LIST"),
    };
  const items = pairsIn(arrayIn(await reader.ask("TOPK.LIST", "WITHCOUNT"))).map(
    ([item, times]) => `{ "item": ${formatFact(item)}, "count": ${formatFact(times)} }`,
  );
  return {
    fields: [`"items": ${listJson(items, "  ")}`],
    notice: text("The most frequent items, with estimated counts"),
  };
}

/** Before Redis 8.4, elements can only be sampled. A sample of the set's size is the whole set. */
async function readVectorSet(reader: KeyReader): Promise<Content> {
  const total = numberIn(await reader.ask("VCARD"));
  const dimensions = await reader.length("VDIM");
  const max = await elementsAtOnce(reader, total);
  const sample = await reader.ask("VRANDMEMBER", `${max}`).then(bytesListIn, ifRefused);
  const elements = sample?.toSorted(Buffer.compare).map((element) => memberJson(element));
  const fields = [
    `"size": ${total}`,
    ...(dimensions === undefined ? [] : [`"dimensions": ${dimensions}`]),
    ...(elements ? [`"elements": ${listJson(elements, "  ")}`] : []),
  ];
  const listed = elements?.length ?? 0;
  return {
    fields,
    omitted: text("Of a vector set, only element names are read, and of a large one only a sample."),
    notice:
      listed < total
        ? text("A random sample of {0} of {1} elements, without vectors and attributes", count(listed), count(total))
        : text("Elements without their vectors and attributes"),
  };
}
