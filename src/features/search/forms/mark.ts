import { FORMS, type Form } from "../../../core/names/stored-forms";

/** Puts the form in which a match is stored before its excerpt: `[base64] …order O-1042…`. */
export const markForm = (form: Form | undefined, found: string | undefined): string | undefined =>
  form === undefined || found === undefined ? undefined : `[${form}] ${found}`;

/** The form and the excerpt of a `SearchHit.found`; undefined if the match is stored as it was typed. */
export function readForm(found: string): { readonly form: Form; readonly excerpt: string } | undefined {
  const form = found[0] === "[" ? FORMS.find((known) => found.startsWith(`[${known}] `)) : undefined;
  return form && { form, excerpt: found.slice(form.length + 3) };
}
