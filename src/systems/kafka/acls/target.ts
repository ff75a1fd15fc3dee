import { type Address, child, segmentText, shownPath } from "../../../core/address";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Acl, AclFilter } from "./entries";

const ACLS = "acls";
/** The longest string of Kafka's protocol. */
const MAX_NAME_BYTES = 32_767;

export type AclIndex = "principals" | "resources";

/** The entries of one principal or resource pattern, or those that match a topic or group. */
export interface AclSelection {
  readonly is: "selection";
  readonly by: AclIndex | "topics" | "groups";
  readonly name: string;
  /** the key of one entry */
  readonly entry?: string;
}

/** What an address at or below `acls` refers to. */
export type AclTarget = { readonly is: "all" } | { readonly is: "index"; readonly by: AclIndex } | AclSelection;

export const isInAcls = ({ path }: Address): boolean => path[0] === ACLS;

/** An address below `acls` in the connection of `place`. */
export const toAclAddress = (place: Address, ...names: readonly string[]): Address =>
  child({ ...place, path: [] }, ACLS, ...names);

/** Undefined if the address is not valid. */
export function parseAclTarget({ path }: Address): AclTarget | undefined {
  const names = path.map(segmentText);
  if (names.includes(undefined) || path.includes("") || path.length > 4) return undefined;
  const [, by, name, entry] = names;
  if (by === undefined) return { is: "all" };
  const isIndex = by === "principals" || by === "resources";
  if (name === undefined) return isIndex ? { is: "index", by } : undefined;
  if (Buffer.byteLength(name) > MAX_NAME_BYTES || (by === "resources" && !RESOURCE_KEY.test(name))) return undefined;
  return isIndex || by === "topics" || by === "groups" ? { is: "selection", by, name, entry } : undefined;
}

export function requireAclTarget(address: Address): AclTarget {
  const target = parseAclTarget(address);
  if (target) return target;
  throw new Failure({
    code: "notFound",
    what: text("Invalid Kafka address: {0}", shownPath(address.path)),
    fix: text("Addresses look like {0} or {1}.", "acls/topics/orders", "acls/principals/User:alice"),
  });
}

const RESOURCE_KEY = /^([A-Z\d_-]+):(LITERAL|PREFIXED|UNKNOWN[\d_-]*):(.*)$/s;

export const getResourceKey = (acl: Acl): string => `${acl.resourceType}:${acl.patternType}:${acl.name}`;

/** Names may contain commas, as the subject of a certificate does. */
const escapeCommas = (name: string): string => name.replace(/[+,]/g, "+$&");

export const getEntryKey = (acl: Acl): string =>
  [acl.permissionType, acl.principal, getResourceKey(acl), acl.operation, acl.host].map(escapeCommas).join();

export function toAclFilter({ by, name }: AclSelection): AclFilter {
  if (by === "principals") return { principal: name };
  if (by !== "resources") return { resourceType: by === "topics" ? "TOPIC" : "GROUP", patternType: "MATCH", name };
  const [, resourceType, patternType, pattern] = RESOURCE_KEY.exec(name) ?? [];
  return { resourceType, patternType, name: pattern };
}

/** The rows above an address. The entries that match a topic or group are shown below it. */
export function listAncestors(address: Address): readonly Address[] {
  const { path } = address;
  const isMatch = isInAcls(address) && (path[1] === "topics" || path[1] === "groups");
  return path.slice(1).map((_, at) => ({
    ...address,
    path: isMatch && at < 2 ? path.slice(1, at + 2) : path.slice(0, at + 1),
    part: undefined,
  }));
}
