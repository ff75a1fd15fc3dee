/** The languages in which Fields writes the type of a value, by their IDs in options. */
export const TYPE_LANGUAGES = {
  "json-schema": "JSON Schema",
  typescript: "TypeScript",
  python: "Python",
  java: "Java",
  go: "Go",
} as const;

export type TypeLanguage = keyof typeof TYPE_LANGUAGES;

export const TYPE_LANGUAGE_IDS = Object.keys(TYPE_LANGUAGES) as readonly TypeLanguage[];
