import { type Address, child, root, segment, segmentText } from "../../../core/address";
import type { Values } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { parseName, parseNameTarget } from "../../kit/names/name-address";
import { databaseIn } from "../client/servers";

/** What an address of a Redis connection refers to. */
export type RedisTarget =
  | { readonly kind: "root" }
  | { readonly kind: "database"; readonly db: number; readonly database: Address }
  | { readonly kind: "namespace"; readonly db: number; readonly database: Address; readonly prefix: Buffer }
  | { readonly kind: "key"; readonly db: number; readonly database: Address; readonly key: Buffer };

export type KeyTarget = Extract<RedisTarget, { kind: "key" }>;

export type NamedKey = Pick<KeyTarget, "db" | "key">;

/** The names of the databases that have these keys, such as `db0`. */
export const listDatabaseNames = (keys: readonly NamedKey[]): readonly string[] => [
  ...new Set(keys.map(({ db }) => `db${db}`)),
];

/** Reads `[]`, `["0"]`, `["0", "app:", ""]` or `["0", "app:user:42"]`; undefined for other paths. */
export function parseTarget({ profile, connection, path }: Address): RedisTarget | undefined {
  const [number, ...names] = path;
  if (number === undefined) return { kind: "root" };
  const digits = segmentText(number) ?? "";
  if (!/^(0|[1-9]\d{0,8})$/.test(digits)) return undefined;
  const db = Number(digits);
  const database = child(root(profile, connection), digits);
  const inside = parseNameTarget(names);
  switch (inside?.kind) {
    case "top":
      return { kind: "database", db, database };
    case "namespace":
      return { kind: "namespace", db, database, prefix: inside.prefix };
    case "name":
      return { kind: "key", db, database, key: inside.name };
    default:
      return undefined;
  }
}

/** Like `parseTarget`, but throws a failure "notFound" with examples of valid addresses. */
export function requireTarget(address: Address): RedisTarget {
  const target = parseTarget(address);
  if (target) return target;
  throw new Failure({
    code: "notFound",
    what: text("Invalid Redis address: {0}.", address.path.join("/")),
    fix: text("A key address looks like {0}, and a prefix address like {1}.", "0/app:user:42", "0/app:user:/"),
  });
}

/**
 * Reads a typed key: `app:user:42` in the database of the URL, `3/app:user:42` in database 3, `app:user:*` for all keys
 * with this prefix. A key that itself begins with a number and a slash needs its database: `0/3/x`.
 */
export function parseTyped(typed: string, root: Address, values?: Values): Address | Text {
  const { db, name } = splitTyped(typed);
  const database = child(root, `${db ?? databaseIn(String(values?.url ?? ""))}`);
  return db !== undefined && !name ? database : parseName(name, database);
}

export function splitTyped(typed: string): { readonly db?: number; readonly name: string } {
  const [, db, name = ""] = /^(?:(\d{1,9})\/)?(.*)$/s.exec(typed) ?? [];
  return db === undefined ? { name } : { db: Number(db), name };
}

export interface StreamKey {
  /** `0/shop:events`: the database and the key, as in an address */
  readonly id: string;
  readonly db: number;
  readonly key: Buffer;
}

export const streamKey = (db: number, key: Buffer): StreamKey => ({ id: `${db}/${segment(key)}`, db, key });
