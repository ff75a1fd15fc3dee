import type { Address } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { DocumentStatus } from "../../../core/contract/document";
import type { Fact } from "../../../core/contract/fact";
import type { Node } from "../../../core/contract/system";
import { type Failure, isFailure } from "../../../core/failure";
import { age, count, plural, size, type Text, text, time, verbatim } from "../../../core/text";
import { type AclEntry, hex, type Stat } from "../client/requests";
import { namesIn, type ZnodePath } from "./target";

/** @param stat why it is unknown, if it may not be read */
export function znodeRow(address: Address, path: ZnodePath, stat: Stat | Failure): Node {
  const name = namesIn(path).at(-1) ?? "/";
  const label = shown(name);
  const common = {
    address,
    kind: "zookeeper.znode",
    label,
    ...(label === name ? {} : { name }),
    role: text("znode"),
  };
  if (isFailure(stat))
    return {
      ...common,
      detail: [text("access denied")],
      icon: "lock",
      tone: "muted",
      expandable: true,
      readable: true,
    };
  const content = [
    ...(stat.children ? [plural(stat.children, "1 child", "{0} children")] : []),
    ...(stat.size || !stat.children ? [size(stat.size)] : []),
  ];
  const session = stat.session === undefined ? [] : [text("session {0}", stat.session)];
  // ZooKeeper's own znodes have no time.
  const modified = stat.changedAt ? [age(stat.changedAt)] : [];
  return {
    ...common,
    // The time is that of the data, which would mislead beside a number of children.
    detail: stat.children ? content : [...content, ...(session.length ? [text("ephemeral")] : modified)],
    moreDetail: [...session, ...(stat.children || session.length ? modified : [])],
    icon: stat.session !== undefined ? "pulse" : stat.children ? "folder" : "file",
    expandable: stat.children > 0,
    readable: true,
    hasBytes: true,
    copyable: true,
    size: stat.size,
    ...(stat.changedAt ? { modified: stat.changedAt } : {}),
  };
}

/** A version would begin at 0 again if the znode were deleted and created anew; a zxid is never repeated. */
export const toZnodeStatus = (stat: Stat): DocumentStatus => ({
  revision: hex(stat.changed),
  facts: [
    size(stat.size),
    text("version {0}", count(stat.version)),
    ...(stat.children ? [plural(stat.children, "1 child", "{0} children")] : []),
    ...(stat.session === undefined ? [] : [text("ephemeral")]),
    ...(stat.changedAt ? [text("modified {0}", age(stat.changedAt))] : []),
  ],
});

/** @param acl who may do what, or why that is unknown */
export function znodeFacts(path: ZnodePath, stat: Stat, acl: readonly AclEntry[] | Failure): readonly Fact[] {
  const zxid = (value: bigint) => verbatim(hex(value));
  const fact = (label: Text, value: Text): Fact => ({ label, value });
  return [
    ...(stat.changedAt ? [fact(text("Modified"), time(stat.changedAt))] : []),
    ...(stat.session === undefined ? [] : [fact(text("Ephemeral"), text("ends with the session {0}", stat.session))]),
    fact(text("Version"), count(stat.version)),
    fact(text("Access"), isFailure(acl) ? text("unknown: {0}", acl.what) : verbatim(acl.map(aclText).join(", "))),
    fact(text("Size"), size(stat.size)),
    fact(text("Children"), count(stat.children)),
    ...(stat.createdAt ? [fact(text("Created"), time(stat.createdAt))] : []),
    fact(text("Version of its children"), count(stat.childrenVersion)),
    fact(text("Version of its ACL"), count(stat.aclVersion)),
    fact(text("Created by (czxid)"), zxid(stat.created)),
    fact(text("Modified by (mzxid)"), zxid(stat.changed)),
    fact(text("Children changed by (pzxid)"), zxid(stat.childrenChanged)),
    fact(text("Path"), verbatim(shown(path))),
  ];
}

const PERMISSIONS = "rwcda";

/** `world:anyone cdrwa`, as zkCli writes permissions. */
export const aclText = ({ scheme, id, permissions }: AclEntry): string => {
  const letters = [..."cdrwa"].filter((letter) => permissions & (1 << PERMISSIONS.indexOf(letter)));
  return `${shown(`${scheme}:${id}`)} ${letters.join("") || "–"}`;
};
