import { clip, shown } from "../../core/bytes";
import type { ItemName } from "../../core/contract/changes";
import { generalizePart, isIdentifier } from "../../core/names/name-patterns";
import { findKindPrefix } from "../../core/names/name-prefix";

/** Splits a name into its levels. Rules call this for millions of names, and `split` takes several times as long. */
export function splitName({ path, delimiter, member }: ItemName): string[] {
  if (!delimiter || member !== undefined) return [path];
  const parts: string[] = [];
  let start = 0;
  for (let end = path.indexOf(delimiter); end >= 0; end = path.indexOf(delimiter, start)) {
    parts.push(path.slice(start, end));
    start = end + delimiter.length;
  }
  parts.push(path.slice(start));
  return parts;
}

/** The pattern that an item shares with its siblings, such as `user:*:cart`, or else its topic, collection or table. */
export function toPattern(name: ItemName): string {
  if (name.member !== undefined) return name.path;
  let pattern: string | undefined;
  for (const part of splitName(name))
    pattern = pattern === undefined ? generalizePart(part) : pattern + name.delimiter + generalizePart(part);
  return pattern ?? "";
}

/** The prefix, directory, topic, collection or table under which a change is listed. */
export const findGroupName = ({ path, delimiter = "", member }: ItemName): string =>
  member === undefined ? findKindPrefix(path, delimiter) : path;

/**
 * The part of a name that code would contain: `lock:customer:` for `lock:customer:7`. It is the first run of levels
 * without an identifier, or the whole name if there is none.
 */
export function findStablePart({ path, delimiter }: Pick<ItemName, "path" | "delimiter">): string {
  if (!delimiter) return path;
  const runs = [""];
  for (const [at, level] of path.split(delimiter).entries()) {
    const before = at ? delimiter : "";
    // `order-1042` begins with a word that is the same for all orders. In `order:O-1042`, the capitals belong to the ID.
    const start = isIdentifier(level) ? (/^(?:\p{L}+[-_=.:])+(?!.*@)/u.exec(level)?.[0] ?? "") : level;
    const kept = start !== level && /^[A-Z]+[-_]$/.test(start) && /\p{L}/u.test(runs.join("")) ? "" : start;
    runs[runs.length - 1] += before + kept;
    if (kept !== level) runs.push("");
  }
  return runs.find((run) => /\p{L}/u.test(run)) ?? path;
}

/** Whether a name is that of a key, and not a path or a member of a topic, collection or table. */
export const isKey = ({ delimiter, member }: ItemName): boolean =>
  member === undefined && !!delimiter && delimiter !== "/";

export const formatName = (name: string): string => clip(shown(name), 120);

export const formatItem = ({ path, member }: ItemName): string =>
  formatName(member === undefined ? path : `${path} ${member}`);
