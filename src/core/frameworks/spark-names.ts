// How Spark reads the names, paths and URLs that it is given.

import { percentDecoded } from "../names/percent-decoded";

/** A column's name as an identifier. Without the backticks, a dot in it would lead into a struct. */
export const quoteSparkName = (name: string): string => `\`${name.replaceAll("`", "``")}\``;

/** A path that stands only for itself. Spark takes every path for a pattern of Hadoop. */
export const escapeSparkPath = (path: string): string => path.replace(/[\\*?[\]{}]/g, "\\$&");

/** A partition's value as Spark reads it from a folder's name. It takes each escape for a character, not for UTF-8. */
export const unescapePartition = (written: string): string =>
  written.replace(/%([\da-f]{2})/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));

/** Takes the token out of a URL of Spark Connect. A token implies TLS, except at `localhost`, as in PySpark. */
export function splitSparkToken(written: string): { readonly url: string; readonly token?: string } {
  const [head = "", ...parameters] = written.trim().split(";");
  const token = parameters.findLast((parameter) => parameter.startsWith("token="))?.slice("token=".length);
  if (token === undefined) return { url: written.trim() };
  const others = parameters.filter((parameter) => !parameter.startsWith("token="));
  const isLocal = /^sc:\/\/localhost(?:[:/]|$)/i.test(head);
  const kept = isLocal ? others : [...others.filter((one) => !one.startsWith("use_ssl=")), "use_ssl=true"];
  return { url: [kept.length ? head : head.replace(/\/$/, ""), ...kept].join(";"), token: percentDecoded(token) };
}
