import type { SearchHit } from "../../../../../core/contract/search";
import type { Form } from "../../../../../core/names/stored-forms";
import { type Text, text, verbatim } from "../../../../../core/text";
import { readForm } from "../../../../../features/search/forms/mark";

const TITLES: Readonly<Record<Form, Text>> = {
  "uuid-text": text("UUID text"),
  "uuid-bytes": text("UUID bytes"),
  "uuid-csharp": text("UUID bytes, {0} order", "C#"),
  "uuid-java": text("UUID bytes, {0} order", "Java"),
  hex: text("Bytes"),
  int32: text("{0}, big-endian", "int32"),
  int64: text("{0}, big-endian", "int64"),
  "utf-16": verbatim("UTF-16"),
  "percent-encoded": text("Percent-encoded"),
  base64: verbatim("Base64"),
  java: text("Java object"),
  json: text("JSON string"),
};

/** The form in which a match is stored, with its readable excerpt; undefined if it is stored as it was typed. */
export function describeForm({ found }: SearchHit): { readonly title: Text; readonly excerpt: string } | undefined {
  const marked = readForm(found);
  return marked && { title: TITLES[marked.form], excerpt: marked.excerpt };
}
