import type { ApiHit } from "../../api";
import { utf8 } from "../../core/bytes";
import type { Gap } from "../../core/contract/coverage";
import { ENTRY_FACTS, type SearchHit, type SearchMask } from "../../core/contract/search";
import { gap } from "../../core/coverage";
import { text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { hasWithheldPart, PARTLY_WITHHELD } from "../../features/masking/mask-value";
import { chooseExport, type FrontEnd } from "./call";
import { exportHeaders } from "./decode-value";

/** Marks a record that consumers may never get, for programs that only read the matching text. */
export const exportedMatch = ({ found, outcome }: SearchHit): string =>
  outcome ? `[${outcome === "aborted" ? "aborted" : "open"} transaction] ${found}` : found;

/** The members of a hit that have its decoded item. */
export type HitContent = Pick<ApiHit, "key" | "value" | "headers" | "row">;

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

export function exportHit<Link>(
  hit: SearchHit,
  content: HitContent | undefined,
  frontEnd: FrontEnd<Link>,
): ApiHit<Link> {
  const { address, time, outcome, item } = hit;
  // Assignments, since spreads are slow, and a topic has millions of hits.
  const result: Writable<Partial<ApiHit<Link>>> = { uri: frontEnd.toLink(address) };
  if (time !== undefined) result.time = time;
  result.found = exportedMatch(hit);
  if (outcome) result.transaction = outcome === "aborted" ? "aborted" : "open";
  let entry: Record<string, unknown> | undefined;
  if (item.isEntry)
    item.facts.forEach((fact, name) => {
      if (!ENTRY_FACTS.includes(name)) return;
      entry ??= {};
      entry[name] = chooseExport(frontEnd)(fact);
    });
  if (entry) result.entry = entry as ApiHit["entry"];
  return Object.assign(result, content) as ApiHit<Link>;
}

/** Decodes the item of a hit. `gap` is set if that is not the whole item. */
export async function readHitContent(
  hit: SearchHit,
  mask: SearchMask | undefined,
  frontEnd: FrontEnd<unknown>,
): Promise<{ readonly content: HitContent; readonly gap?: Gap }> {
  const item = mask ? await mask.maskItem(hit.item) : hit.item;
  const toPlain = chooseExport(frontEnd);
  // The text of a binary name has lost bytes.
  const isBinaryName =
    hit.item.address && item.key && item.text("key")?.includes("\ufffd") && utf8(item.key) === undefined;
  const json = frontEnd.writesJson && !mask ? item.readStoredJson?.() : undefined;
  const plainKey = item.classify?.("key") === "text" ? item.text("key") : undefined;
  const key = isBinaryName ? item.key : (plainKey ?? (await item.decoded("key")));
  const value = json ? null : await item.decoded("value");
  const headers: (readonly [string | Uint8Array, Decoded])[] = [];
  for (const { key: name } of item.headers)
    headers.push([utf8(name) ?? name, await item.decodedHeader(headers.length)]);
  const content: Writable<HitContent> = { key: toPlain(key), value: json ?? toPlain(value) };
  if (!hit.item.address) content.headers = exportHeaders(headers, toPlain);
  const index = hit.file?.row;
  if (index !== undefined) content.row = { index, cells: content.value as Readonly<Record<string, unknown>> };
  const isWithheld = mask && hasWithheldPart([value, headers]);
  const why = item.problem("value") ?? item.problem("key") ?? (isWithheld ? PARTLY_WITHHELD : undefined);
  return { content, gap: why && gap(text("A hit lacks its whole decoded value. {0}", why)) };
}
