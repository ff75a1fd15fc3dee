import { unescape as percentDecode } from "node:querystring";

/** A URL, split at its login. */
export interface UrlLogin {
  /** The scheme, including `://`. */
  readonly scheme: string;
  readonly user: string;
  readonly password: string;
  /** The part of the URL after the `@`. */
  readonly rest: string;
  /** True if the password itself is written in the settings, rather than a variable. */
  readonly isExposed: boolean;
}

/** Matches the scheme, user, password and rest of a URL. The colon inside `${env:NAME}` does not end the user. */
const LOGIN = /^([\w+.-]+:\/\/)((?:[^:/?#]|(?<=\$\{env):)*)(?::([^/?#]*))?@(.*)$/;

export const isVariable = (written: string): boolean => /^\$\{env:[^}]+\}$/.test(written);

/**
 * Finds the login in a URL of the settings. A variable that holds a whole URL is percent-encoded; one that holds only
 * the user or the password is not.
 * @param fill Replaces each `${env:NAME}` with its value.
 */
export function splitLogin(written: string, fill: (part: string) => string): UrlLogin | undefined {
  const inline = LOGIN.exec(written.trim());
  const match = inline ?? LOGIN.exec(fill(written).trim());
  if (!match) return undefined;
  const [, scheme = "", user = "", password = "", rest = ""] = match;
  const expand = (part: string) => (inline ? fill(part) : part);
  return {
    scheme,
    user: expand(percentDecode(user)),
    password: expand(percentDecode(password)),
    rest: expand(rest),
    isExposed: inline !== null && password !== "" && !isVariable(password),
  };
}
