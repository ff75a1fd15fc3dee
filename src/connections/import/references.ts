// A variable that a project does not define stays `${env:NAME}` in the imported connection.
import type { Value } from "../../core/contract/system";

export const reference = (name: string): string => `\${env:${name}}`;

export const isReference = (value: string): boolean => /^\$\{env:[^}]+\}$/.test(value);

/** Must find every name that a profile would read, however long. */
export const variablesIn = (value: Value): readonly string[] =>
  listStrings(value).flatMap((part) => [...part.matchAll(/\$\{env:([^}]*)/g)].map(([, name = ""]) => name));

export const listStrings = (value: Value): readonly string[] =>
  typeof value === "object" ? Object.values(value) : [String(value)];
