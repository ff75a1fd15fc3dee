// Reads an address as `redis-cli` and `hdfs dfs` read a name. What exists under the exact name always wins.

import { type Address, child, segmentBytes, segmentText } from "../../core/address";
import { shown } from "../../core/bytes";
import type { Scope } from "../../core/contract/search";
import type { Node } from "../../core/contract/system";
import { isFailure, isUnanswered } from "../../core/failure";
import { globber, hasWildcard } from "../../core/names/matcher";
import { compilePathPattern, isPathPattern } from "../../core/names/path-pattern";
import { namespaceAt } from "../../systems/kit/names/name-address";
import { isLocalAddress } from "../local-files/addresses";
import type { Observer } from "../observer";
import { findSearchOffer } from "./unused-options";

type Exists = (address: Address) => Promise<boolean>;

/** Whether the system of an address has keys or paths; undefined for topics, queues and tables. */
export function findLevels(observer: Observer, address: Address): "keys" | "paths" | undefined {
  const connection = observer.connection(address);
  return connection && (isLocalAddress(address) ? "paths" : observer.codeNames(connection)?.levels);
}

/** The key or prefix at an address, or the key of the entry there. */
export function findKey(observer: Observer, address: Address): Address | undefined {
  const connection = observer.connection(address);
  const names = connection && observer.codeNames(connection);
  return names?.levels === "keys" ? names.read(address)?.address : undefined;
}

/** Whether an address is that of a key or of its entry, and not of a prefix. */
export const isInKey = (observer: Observer, address: Address): boolean =>
  address.path.at(-1) !== "" && findKey(observer, address) !== undefined;

/**
 * Works like `find`, but rejects only if the server does not respond. The operation that follows reports any other
 * failure.
 */
export const tryFind = (observer: Observer, address: Address, signal: AbortSignal): Promise<Node | undefined> =>
  observer.find(address, signal).catch((error: unknown) => {
    if (signal.aborted || !isFailure(error) || isUnanswered(error) || error.code === "authentication") throw error;
    return undefined;
  });

/**
 * Decides whether an address is an exact name, a prefix or a pattern. It asks the server only if the address is
 * ambiguous.
 * @param isAgent True to look up no entry, since its existence would confirm a guess of a masked member.
 */
export async function resolveScope(
  observer: Observer,
  address: Address,
  isAgent: boolean,
  signal: AbortSignal,
): Promise<Scope> {
  const exists: Exists = async (one) =>
    !(isAgent && observer.disclosure(one)?.isEntry?.(one)) && (await tryFind(observer, one, signal)) !== undefined;
  if (findLevels(observer, address) === "paths") return resolvePath(address, exists);
  const key = findKey(observer, address);
  return key ? resolveKey(address, key.path.filter(Boolean).length - 1, exists) : { address };
}

/** The scope of a pattern for topics, whose names cannot have wildcards. Undefined for any other address. */
export function resolveTopics(observer: Observer, address: Address): Scope | undefined {
  const offer = findSearchOffer(observer, address);
  const [list = "", name = "", ...below] = address.path;
  const pattern = segmentText(name) ?? name;
  if (offer?.finds !== "records" || offer.groupAt?.(address) || below.length || !isPathPattern(pattern))
    return undefined;
  return { address: { ...address, path: [list], part: undefined }, pattern, paths: compilePathPattern(pattern) };
}

/**
 * Resolves the address of a key.
 * @param depth The number of segments before the key.
 */
async function resolveKey(address: Address, depth: number, exists: Exists): Promise<Scope> {
  const top = { ...address, path: address.path.slice(0, depth), part: undefined };
  const segments = address.path.slice(depth);
  const bytes = Buffer.from(segmentBytes(segments.join("/")));
  // One character for each byte.
  const name = bytes.toString("latin1");
  const isPrefix = segments.at(-1) === "";
  const isUsual = segments.length === (isPrefix ? 2 : 1);
  const otherNames = [...(isUsual ? [] : [name]), ...(/\\|^".*"$/.test(name) ? [unquote(name)] : [])];
  for (const other of otherNames) {
    const key = { ...child(top, Buffer.from(other, "latin1")), part: address.part };
    if (await exists(key)) return { address: (await exists(address)) ? address : key };
  }
  if (!hasWildcard(name)) return { address: isPrefix && !isUsual ? namespaceAt(top, bytes) : address };
  if (await exists(address)) return { address };
  const pattern = isPrefix ? `${name.slice(0, -1)}*` : name;
  const fixed = pattern.search(/[*?[\\]/);
  const written = Buffer.from(pattern, "latin1");
  return {
    address: fixed > 0 ? namespaceAt(top, bytes.subarray(0, fixed)) : top,
    pattern: shown(written),
    ...(!/^\*+$/.test(pattern.slice(fixed)) && { keys: globber(written) }),
  };
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", a: "\x07", b: "\b" };

/** Parses a name as redis-cli prints it, such as `"\xac\xed\x00\x05"`. */
const unquote = (name: string): string =>
  name
    .replace(/^"(.*)"$/s, "$1")
    .replace(/\\(x[\da-fA-F]{2}|.)/gs, (_, code: string) =>
      code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (ESCAPES[code] ?? code),
    );

async function resolvePath(address: Address, exists: Exists): Promise<Scope> {
  const names = address.path.map((name) => segmentText(name) ?? name);
  const upTo = (length: number): Address => ({ ...address, path: address.path.slice(0, length), part: undefined });
  for (const [at, name] of names.entries()) {
    if (!isPathPattern(name) || (await exists(upTo(at + 1)))) continue;
    const pattern = names.slice(at).join("/");
    return { address: upTo(at), pattern, paths: compilePathPattern(pattern) };
  }
  return { address };
}
