import { encodeUtf8, shown, utf8 } from "./bytes";

/**
 * The address of anything that a connection holds: `cluster://<profile's id>/<connection>/<segment>/…[?<part>]`.
 *
 * A segment is the text of a name; each byte that a Uri would not keep is written `~XX`, an empty name is `~`.
 * An empty last segment means "what is below this prefix": `redis/0/app:user:/` is a namespace, not the key
 * `app:user:`.
 */
export interface Address {
  /** the id of a profile: lower case, see `profileId` */
  readonly profile: string;
  readonly connection: string;
  /** escaped by `segment`; read back with `segmentBytes` or `segmentText` */
  readonly path: readonly string[];
  /** a piece of a large document, in the words of its system: an offset, a cursor */
  readonly part?: string;
}

export const SCHEME = "cluster";

/** Escapes a name so that every byte can be read back. */
export function segment(name: string | Uint8Array): string {
  const decoded = typeof name !== "string" ? utf8(name) : name.isWellFormed() ? name : undefined;
  if (decoded === "") return "~";
  if (decoded !== undefined && PLAIN.test(decoded)) return decoded;
  if (decoded === undefined) return withoutLinks(escapeBytes(typeof name === "string" ? encodeUtf8(name) : name));
  if (decoded === "." || decoded === "..") return decoded.replaceAll(".", "~2E");
  return withoutLinks(decoded.replace(UNSAFE, (character) => [...encodeUtf8(character)].map(escapeByte).join("")));
}

/** Fast path for most names: every row needs its address, and searching for characters to escape takes longer. */
const PLAIN = /^[\w:-][\w.:-]*$/;

/**
 * VS Code shows addresses of documents in its own messages, where it renders `[words](address)` as a link, even one
 * that runs a command. Escaping `](` prevents that, and names such as `a[1]` stay readable.
 */
const withoutLinks = (escaped: string): string => escaped.replaceAll("](", "]~28");

// `/` and `~` have a meaning here; VS Code changes control characters and `\` in a Uri; characters that hide or
// reverse text would do so in the title of a tab.
const UNSAFE = /[/~\\\p{Cc}\u061c\u200b\u200e\u200f\u2028\u2029\u202a-\u202e\u2060\u2066-\u2069\ufeff]/gu;

const escapeByte = (byte: number): string => `~${byte.toString(16).toUpperCase().padStart(2, "0")}`;

/** For names that are not UTF-8: printable ASCII stays readable, every other byte is escaped. */
function escapeBytes(bytes: Uint8Array): string {
  let out = "";
  for (const byte of bytes) {
    const plain = byte > 0x20 && byte < 0x7f && byte !== 0x2f && byte !== 0x7e && byte !== 0x5c;
    out += plain ? String.fromCharCode(byte) : escapeByte(byte);
  }
  return out;
}

export function segmentBytes(escaped: string): Uint8Array {
  if (escaped === "~") return new Uint8Array();
  const pieces: Uint8Array[] = [];
  for (const piece of escaped.split(/(~[0-9A-Fa-f]{2})/)) {
    pieces.push(
      /^~[0-9A-Fa-f]{2}$/.test(piece) ? Uint8Array.of(Number.parseInt(piece.slice(1), 16)) : encodeUtf8(piece),
    );
  }
  return new Uint8Array(Buffer.concat(pieces));
}

/** The name as text, or undefined where it is not UTF-8. */
export function segmentText(escaped: string): string | undefined {
  return escaped.includes("~") ? utf8(segmentBytes(escaped)) : escaped;
}

/** Formats a path for display: `topics/orders`. */
export const shownPath = (path: readonly string[]): string =>
  path.map((escaped) => shown(segmentText(escaped) ?? escaped)).join("/");

export function child(parent: Address, ...names: readonly (string | Uint8Array)[]): Address {
  const path = parent.path.at(-1) === "" ? parent.path.slice(0, -1) : parent.path;
  return { profile: parent.profile, connection: parent.connection, path: [...path, ...names.map(segment)] };
}

/** The address one level up; undefined for a connection. A namespace counts as one level. */
export function toParentAddress(address: Address): Address | undefined {
  const path = address.path.at(-1) === "" ? address.path.slice(0, -1) : address.path;
  return path.length ? { ...address, path: path.slice(0, -1), part: undefined } : undefined;
}

/** Whether an address is a place itself, or is below it. */
export function containsAddress({ profile, connection, path }: Address, inner: Address): boolean {
  if (connection !== inner.connection || profile !== inner.profile) return false;
  const prefixAt = path.at(-1) === "" ? path.length - 2 : path.length;
  return path.every(
    (name, at) => at > prefixAt || (at === prefixAt ? inner.path[at]?.startsWith(name) : inner.path[at] === name),
  );
}

/** The segments that two addresses share; undefined if their connections differ. */
export function findCommonPlace(one: Address, other: Address): Address | undefined {
  if (one.connection !== other.connection || one.profile !== other.profile) return undefined;
  const end = one.path.findIndex((name, at) => name !== other.path[at]);
  return end < 0 ? one : { ...one, path: one.path.slice(0, end) };
}

/** The address of a connection itself. */
export const root = (profile: string, connection: string): Address => ({ profile, connection, path: [] });

export const connectionAddress = (connection: {
  readonly profile: { readonly id: string };
  readonly name: string;
}): Address => root(connection.profile.id, connection.name);

/** The path of the address's Uri, before any percent-encoding: what `Uri.from({ path })` takes. */
export function uriPath(address: Address): string {
  let path = `/${segment(address.connection)}`;
  for (const name of address.path) path += `/${name}`;
  return path;
}

/** The parts of a URI without percent-encoding, as vscode.Uri gives them. */
export interface UriParts {
  readonly scheme: string;
  readonly authority: string;
  readonly path: string;
  readonly query: string;
}

/** Undefined if the URI is not an address. */
export function addressFromUriParts(uri: UriParts): Address | undefined {
  if (uri.scheme !== SCHEME || !uri.authority) return undefined;
  const [connection, ...path] = uri.path.replace(/^\//, "").split("/");
  if (!connection) return undefined;
  const name = segmentText(connection);
  if (name === undefined) return undefined;
  return {
    profile: uri.authority.toLowerCase(),
    connection: name,
    // `local/redis/` is the connection itself; only a trailing slash after a segment marks a namespace.
    path: path.length === 1 && path[0] === "" ? [] : path.map(withoutLinks),
    part: uri.query || undefined,
  };
}

const RESERVED = /[%?#\s"<>^`{}|]/;

/** Text in which `encodeURI` escapes exactly the reserved characters. */
const URI_TEXT = /^[ -"$->@-Z^-~]*$/;
const URI_TEXT_RUNS = /[ -"$->@-Z^-~]+|[?#\s]/g;

/** The member of a set may be a whole JSON object, for which a call for each reserved character is slow. */
function percent(text: string): string {
  if (!RESERVED.test(text)) return text;
  if (URI_TEXT.test(text)) return encodeURI(text);
  return text.replace(URI_TEXT_RUNS, (run) => (run === "?" || run === "#" ? encodeURIComponent(run) : encodeURI(run)));
}

/** The address as text that `parseAddress` and `Uri.parse` read back; also the stable id of a tree's row. */
export function formatAddress(address: Address): string {
  const query = address.part === undefined ? "" : `?${percent(address.part)}`;
  return `${SCHEME}://${/^[\w-]*$/.test(address.profile) ? address.profile : encodeURIComponent(address.profile)}${percent(uriPath(address))}${query}`;
}

export function parseAddress(text: string): Address | undefined {
  const parts = splitUri(text);
  return parts && addressFromUriParts(parts);
}

/** Undefined if the text is not a URI. */
export function splitUri(text: string): UriParts | undefined {
  const match = /^([a-z]+):\/\/([^/?#]*)([^?#]*)(?:\?([^#]*))?$/u.exec(text.trim());
  if (!match) return undefined;
  try {
    const [, scheme = "", authority = "", path = "", query = ""] = match;
    return {
      scheme,
      authority: decodeURIComponent(authority),
      path: decodeURIComponent(path),
      query: decodeURIComponent(query),
    };
  } catch {
    return undefined;
  }
}
