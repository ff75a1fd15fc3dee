import { formatAddress, segmentText } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import { isPrefix, type KnownName } from "../known-names";
import type { Observer } from "../observer";
import type { WrittenName } from "./literal";

/** The known names of a connection that a string in code stands for, the most recently seen first. */
export function matchKnownNames(observer: Observer, connection: Connection, written: WrittenName): KnownName[] {
  const names = observer.codeNames(connection);
  if (!names || !/\p{L}/u.test(written.text)) return [];
  const known = observer.knownNames.list(connection, Date.now()).toSorted((one, other) => other.seenAt - one.seenAt);
  const delimiter = observer.delimiter(connection);
  const { text, parts } = names.levels === "paths" ? withoutFileSystem(written) : written;

  const exact = known.filter((name) => name.text === text || (names.scopeKind && !delimiter && qualify(name) === text));
  if (exact.length) return exact;

  const prefix = findWrittenPrefix({ text, parts }, delimiter);
  const head = parts.length > 1 ? (parts[0] as string) : prefix;
  const parents = new Map<string, KnownName>();
  for (const name of known) {
    if (!prefix || !head) break;
    const isParent = head === prefix && (names.levels === "paths" ? `${name.text}/` : name.text) === prefix;
    if (!isParent && !name.text.startsWith(head)) continue;
    const scope = { ...name.address, path: name.address.path.slice(0, names.scopeKind ? 1 : 0) };
    const id = formatAddress(scope);
    const [address] = parents.has(id) && !isParent ? [] : names.locate(scope, prefix, true);
    const parent = address && names.read(address);
    if (!parent) continue;
    // The parent's own row has facts. Otherwise it is only known to have existed when a name below it did.
    if (formatAddress(address) === formatAddress(name.address)) parents.set(id, name);
    else if (!parents.has(id)) parents.set(id, { ...parent, seenAt: name.seenAt });
  }
  if (parents.size) return [...parents.values()];

  const filled = isSpecific(parts) ? known.filter((name) => fitsTemplate(name.text, parts)) : [];
  if (filled.length || /\s/.test(text)) return filled;

  // The tree may have listed only an outer prefix.
  const outer = known.filter((name) => isPrefix(name.address) && parts[0]?.startsWith(name.text));
  const longest = Math.max(0, ...outer.map((name) => name.text.length));
  return outer.filter((name) => name.text.length === longest);
}

/** The prefix or directory that a string stands for, with its delimiter. A single word is none. */
export function findWrittenPrefix({ parts }: WrittenName, delimiter: string | undefined): string | undefined {
  const [head = ""] = parts;
  if (!delimiter || !head.includes(delimiter)) return undefined;
  const isWhole = parts.length === 1 && !head.endsWith(delimiter);
  const prefix = isWhole ? head + delimiter : head.slice(0, head.lastIndexOf(delimiter) + delimiter.length);
  return /\p{L}/u.test(prefix) ? prefix : undefined;
}

/** `hdfs://namenode:8020/data` is `/data`. */
export function withoutFileSystem({ text, parts }: WrittenName): WrittenName {
  const strip = (path: string) => path.replace(/^(?:s?webhdfs|hdfs|viewfs):\/\/[^/]*/, "");
  return { text: strip(text), parts: parts.map((part, at) => (at ? part : strip(part))) };
}

/** A name with its scope: `shop.orders`. */
const qualify = ({ address, text }: KnownName): string => `${segmentText(address.path[0] ?? "")}.${text}`;

/** Whether a template has a word and a separator of its own. `{a}:{b}` and `{n}s` would fit too many names. */
const isSpecific = (parts: readonly string[]): boolean =>
  parts.length > 1 && parts.some((part) => /\p{L}{3}/u.test(part) && /[:/._-]/.test(part));

/** Placeholders stand for at least one character, and for no slash. */
function fitsTemplate(name: string, [head = "", ...rest]: readonly string[]): boolean {
  if (!name.startsWith(head)) return false;
  let end = head.length;
  for (const [index, part] of rest.entries()) {
    const at = index === rest.length - 1 ? name.length - part.length : name.indexOf(part, end + 1);
    if (at <= end || !name.startsWith(part, at) || name.slice(end, at).includes("/")) return false;
    end = at + part.length;
  }
  return true;
}
