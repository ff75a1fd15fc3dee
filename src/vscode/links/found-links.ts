import { parseAddress, root } from "../../core/address";
import type { System } from "../../core/contract/system";
import type { UserPatterns } from "./user-patterns";

/**
 * Maximum length of a line that is searched for links, since a pattern from the settings may be slow.
 * @limit Views | A line of a log that gets links | {count} characters
 */
const MAX_LINE_LENGTH = 2_000;
/** maximum number of links in one line */
const MAX_LINKS = 50;

/** A place in a text that leads to something in a system. */
export interface FoundLink {
  readonly start: number;
  readonly length: number;
  readonly to: LinkTarget;
}

/** An address, or what one of the “Go to…” commands takes: `orders-2@1042`. The ids are those of the system and its `GoTo`. */
export type LinkTarget =
  { readonly address: string } | { readonly system: string; readonly way: string; readonly typed: string };

/** A rule of the setting `links`: what matches `pattern` leads to `address`, in which `$1` is its first group. */
export interface LinkRule {
  readonly pattern: string;
  readonly address: string;
}

/** The end of a sentence or a pair of quotes around an address does not belong to it. */
const ADDRESS = /cluster:\/\/[^\s"'<>`]+[^\s"'<>`.,;:!?)\]}]/g;

/** Finds the links of each line. */
export function findLinks(
  lines: readonly string[],
  systems: readonly System[],
  rules: readonly LinkRule[],
  patterns: UserPatterns,
): readonly (readonly FoundLink[])[] {
  const searched = lines.map((line) => (line.length > MAX_LINE_LENGTH ? "" : line));
  const byRule = rules.map(({ pattern, address }) => ({ address, matches: patterns.match(pattern, searched) }));
  return searched.map((line, at) =>
    linksIn(
      line,
      systems,
      byRule.flatMap(({ address, matches }) => (matches[at] ?? []).map((match) => ({ address, match }))),
    ),
  );
}

interface RuleMatch {
  readonly address: string;
  readonly match: RegExpExecArray;
}

function linksIn(line: string, systems: readonly System[], ruled: readonly RuleMatch[]): readonly FoundLink[] {
  const found: FoundLink[] = [];
  const add = (match: RegExpExecArray, to: FoundLink["to"]) => {
    const [{ length }, start] = [match[0], match.index];
    const isFree = found.every((other) => start >= other.start + other.length || start + length <= other.start);
    if (length && isFree && found.length < MAX_LINKS) found.push({ start, length, to });
  };
  for (const match of line.matchAll(ADDRESS)) if (parseAddress(match[0])) add(match, { address: match[0] });
  for (const { address, match } of ruled) {
    const filled = address.replace(/\$(\d)/g, (_, group: string) => match[Number(group)] ?? "");
    if (parseAddress(filled)) add(match, { address: filled });
  }
  for (const system of systems) {
    for (const way of system.goTo) {
      if (!way.link) continue;
      for (const match of line.matchAll(way.link)) {
        if ("path" in way.parse(match[0], root("any", "any")))
          add(match, { system: system.id, way: way.id, typed: match[0] });
      }
    }
  }
  return found;
}
