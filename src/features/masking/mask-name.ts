// Masks names, addresses and our own sentences, which have no fields and are never withheld as a whole.
import { pseudonym } from "../../core/secrets/pseudonym";
import { MASKED, type Mask, WITHHELD } from "./mask";
import { findForms } from "./phrases";
import { listMatches, maskSpan, mergeSpans, replaceSpans, type Span } from "./spans";
import { unescapeText } from "./unescape";

/** As in a partition's directory, a client's name or the query of a link. */
const ASSIGNMENT = /(?<![\w.-])([\w.-]{1,100})=([^\s/&;,"'\\”)]+)/g;
const BEARER = /\b(Bearer )([\w.~+/=-]{8,})/g;
/** How addresses and the IDs of groups write a slash or a space. */
const ESCAPE = {
  pattern: /[~%][2-7][\dA-F]/g,
  decode: (written: string) => String.fromCharCode(Number.parseInt(written.slice(1), 16)),
};

/** The parts of a name that agents do not see, in their order. */
export function findInName(name: string, mask: Mask): readonly Span[] {
  const spans = findAsWritten(name, mask);
  const plain = /[~%]/.test(name) ? unescapeText(name, ESCAPE) : undefined;
  return plain ? mergeSpans([...spans, ...findAsWritten(plain.text, mask).map(plain.toOriginal)]) : spans;
}

function findAsWritten(name: string, mask: Mask): readonly Span[] {
  const spans = [...findForms(name, mask)];
  if (name.includes("="))
    for (const { 0: all, 1: field = "", 2: value = "", index } of listMatches(name, ASSIGNMENT))
      if (mask.withoutPaths().hides(field)) spans.push(maskSpan(index + all.length - value.length, index + all.length));
  for (const { 0: all, 1: scheme = "", index } of name.includes("Bearer ") ? listMatches(name, BEARER) : [])
    spans.push(maskSpan(index + scheme.length, index + all.length));
  const isMarker = ({ start }: Span) => name.startsWith(MASKED, start) || name.startsWith(WITHHELD, start);
  return spans.length ? mergeSpans(spans.filter((span) => !isMarker(span))) : spans;
}

export const listSecretsInName = (name: string, mask: Mask): readonly string[] =>
  findInName(name, mask).map(({ start, end }) => name.slice(start, end));

/**
 * A name with pseudonyms for its secrets.
 * @param parent the name of its folder, which may say that it is a secret: `sessions`
 */
export function hideInName(name: string, mask: Mask, replace = pseudonym, parent = ""): string {
  const before = parent && `${parent}/`;
  const spans = findInName(before + name, mask).filter(({ end }) => end > before.length);
  if (!spans.length) return name;
  return replaceSpans(
    name,
    spans.map((span) => {
      const start = Math.max(0, span.start - before.length);
      const end = span.end - before.length;
      return { start, end, replacement: replace(name.slice(start, end)) };
    }),
  );
}

/** Like `hideInName`, for bytes. Returns the same object if nothing is hidden. */
export function hideInBytes(name: Uint8Array, mask: Mask, replace = pseudonym, parent = ""): Uint8Array {
  const written = Buffer.from(name.buffer, name.byteOffset, name.length).toString("latin1");
  const hidden = hideInName(written, mask, replace, parent);
  return hidden === written ? name : Buffer.from(hidden, "latin1");
}

/** What conditions and patterns see of a secret in a name. */
export const toMarker = (): string => MASKED;
