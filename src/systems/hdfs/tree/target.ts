import { type Address, child, segmentText } from "../../../core/address";
import { shown } from "../../../core/bytes";
import { Failure } from "../../../core/failure";
import { percentDecoded } from "../../../core/names/percent-decoded";
import { type Text, text, verbatim } from "../../../core/text";
import type { Path } from "../client/path";

/** The path of an address; undefined if HDFS does not allow such a name. */
export function parseTarget(address: Address): Path | undefined {
  const segments = address.path.at(-1) === "" ? address.path.slice(0, -1) : address.path;
  const path: string[] = [];
  for (const segment of segments) {
    const component = segmentText(segment);
    if (component === undefined || !isComponent(component)) return undefined;
    path.push(component);
  }
  return path;
}

/** The path of an address; throws a failure "notFound" if HDFS does not allow such a name. */
export function requireTarget(address: Address): Path {
  const path = parseTarget(address);
  if (path) return path;
  const name = verbatim(shown(address.path.join("/")));
  throw new Failure({ code: "notFound", what: text("Invalid HDFS file name: {0}.", name) });
}

/**
 * Reads a typed path: `/user/hadoop/a b`, or with the prefix that programs print: `hdfs://namenode:8020/user/hadoop/a
 * b`. It may be in quotes, or be the URL of the NameNode's file browser or of WebHDFS.
 */
export function parseTyped(typed: string, root: Address): Address | Text {
  const components = typedPath(typed)
    .split("/")
    .filter((component) => component !== "");
  const address = child(root, ...components);
  return parseTarget(address) ? address : text("“.” and “..” are not valid names in HDFS: enter the full path");
}

const QUOTED = /^["'`“‘「](.*)["'`”’」]$/s;
const BROWSER_URL = /^(?:[^/].*\/)?explorer\.html(?:\?[^#]*)?#(.*)$/is;
const WEBHDFS_URL = /^https?:\/\/.*?\/webhdfs\/v1((?:\/[^?]*)?)(?:\?.*)?$/is;

function typedPath(typed: string): string {
  const bare = typed.trim().replace(QUOTED, "$1");
  const [, encoded] = BROWSER_URL.exec(bare) ?? WEBHDFS_URL.exec(bare) ?? [];
  // Hadoop prints its own URIs without percent-encoding.
  return encoded === undefined ? bare.replace(/^(s?webhdfs|hdfs|viewfs):(\/\/[^/]*)?/i, "") : percentDecoded(encoded);
}

/** `.`, `..` and slashes within a name would lead to another file without an error. */
export function isComponent(name: string): boolean {
  return name !== "" && name !== "." && name !== ".." && !/[/\0]/.test(name) && name.isWellFormed();
}
