// Decides what each side of a comparison is, and so what can be compared.
import { type Address, child } from "../../core/address";
import type { Scope } from "../../core/contract/search";
import type { ComparedKind } from "../../core/contract/settings";
import type { Node } from "../../core/contract/system";
import { Failure, isFailure, nothingAt } from "../../core/failure";
import { type Text, text } from "../../core/text";
import { binaryTable, decodeHead, HEAD } from "../../decoders/file-kind";
import { type Pair, placeText, type SideName } from "../../features/compare/difference";
import type { Mask } from "../../features/masking/mask";
import { findSystem } from "../../systems/index";
import type { Screen } from "../masking/screen";
import type { Observer } from "../observer";
import { findKey, findLevels, isInKey } from "../search/scope";
import { findSearchOffer } from "../search/unused-options";
import { isDataName } from "../tables/table-rule";

/** One side of a comparison. The two may have different observers, such as one for files on disk. */
export interface Side extends Scope {
  readonly observer: Observer;
  /** The mask and the screen of an agent. */
  readonly mask?: Mask;
  readonly screen?: Screen;
}

/** "files" are a data file or a directory of them. A "table" is one of a database, or a collection. */
export type SubjectKind = ComparedKind | "keys" | "stream" | "files" | "table" | "item";

export interface Subject extends Side {
  readonly kind: SubjectKind;
  /** Its row, if the kind had to be looked up. */
  readonly node?: Node;
}

export type Part = "topics" | "settings" | "keys" | "rows" | "fields" | "value";

const KINDS: Readonly<Record<SubjectKind, { readonly title: Text; readonly parts: readonly Part[] }>> = {
  topics: { title: text("a list of topics"), parts: ["topics"] },
  topic: { title: text("a topic"), parts: ["settings", "fields"] },
  settings: { title: text("a topic's configuration"), parts: ["settings"] },
  records: { title: text("a topic's partition"), parts: ["fields"] },
  keys: { title: text("a set of keys"), parts: ["keys", "fields"] },
  stream: { title: text("a stream"), parts: ["fields"] },
  files: { title: text("a table"), parts: ["rows", "fields"] },
  table: { title: text("a table"), parts: ["rows", "fields"] },
  item: { title: text("a single item"), parts: ["value"] },
};

const COMPARABLE = text(
  "Compare two topics, Kafka connections, tables, collections, streams, prefixes, Redis databases or single items.",
);

/** Rejects with a `Failure` if nothing exists at the address, or nothing that can be compared. */
export const findSubject = (side: Side, name: SideName, signal: AbortSignal): Promise<Subject> =>
  classify(side, signal).catch((error: unknown) => {
    // Both sides often have the same name.
    throw isFailure(error) && error.code === "notFound"
      ? new Failure({ ...error, what: placeText(name, error.what) })
      : error;
  });

async function classify(side: Side, signal: AbortSignal): Promise<Subject> {
  const { observer, address } = side;
  const connection = observer.connection(address);
  const system = findSystem(connection?.system ?? "");
  const declared = system?.comparedAs?.(address);
  if (declared === "topics") return { ...side, kind: declared };
  const place = findSearchOffer(observer, address)?.placeAt?.(address);
  if (connection && findLevels(observer, address) === "keys" && !isInKey(observer, address)) {
    const database = address.path.length ? undefined : system?.defaultDatabase?.(connection.values);
    if (database !== undefined) return { ...side, address: child(address, database), kind: "keys" };
    if (!address.path.length || place?.hasKeyTable || findKey(observer, address)) return { ...side, kind: "keys" };
  }
  const node = await observer.find(address, signal);
  if (!node && address.path.length) throw nothingAt(address);
  const kind = node && (declared ?? (place?.language ? "table" : await findKind(side, node, signal)));
  if (kind) return { ...side, kind, node };
  const what = text("“{0}” cannot be compared.", node?.label ?? address.connection);
  throw new Failure({ code: "invalid", what, fix: COMPARABLE });
}

async function findKind(
  { observer, address }: Side,
  node: Node,
  signal: AbortSignal,
): Promise<SubjectKind | undefined> {
  if (node.collectionType === "stream") return "stream";
  if (!node.tabular) return node.readable ? "item" : undefined;
  if (!node.readable) return "files";
  const name = address.path.at(-1) ?? "";
  const isJson = /\.json$/i.test(name) && !name.startsWith("part-");
  if (isDataName(name) && !isJson) return "files";
  const head = decodeHead((await observer.read(address, { offset: 0, length: HEAD }, signal)).bytes);
  // A JSON file may be a single document, such as a configuration. Rows are a list, or one object on each line.
  return binaryTable(head) || (isJson && /^\s*(?:\[|\{.*\}\s*\n\{)/.test(head)) ? "files" : "item";
}

/** What both sides have. */
export const findSharedParts = ({ a, b }: Pair<Subject>): readonly Part[] =>
  KINDS[a.kind].parts.filter((part) => KINDS[b.kind].parts.includes(part));

export function assertComparable({ a, b }: Pair<Subject>): void {
  if (findSharedParts({ a, b }).length) return;
  const what = text("A is {0}, and B is {1}.", KINDS[a.kind].title, KINDS[b.kind].title);
  throw new Failure({ code: "invalid", what, fix: COMPARABLE });
}

/** The names in directories such as `dt=2026-03-04`. */
export const listPartitionColumns = ({ path }: Address): readonly string[] =>
  path.flatMap((name) => /^([^=]+)=/.exec(name)?.[1] ?? []);
