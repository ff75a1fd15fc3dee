import { type Address, child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import type { Node } from "../../../core/contract/system";
import { count, plural, type Text, text, verbatim } from "../../../core/text";
import type { Acl } from "./entries";
import { type AclIndex, type AclSelection, getEntryKey } from "./target";

const LIST = { kind: "kafka.acls", expandable: true, readable: true, role: text("list of ACLs") } as const;

/** The row below a connection, topic or group. It has no count, since a broker logs each denied request. */
export const aclsNode = (address: Address): Node => ({
  ...LIST,
  address,
  label: "ACLs",
  title: text("ACLs"),
  icon: "shield",
  ...(address.path.length > 1 && { tone: "muted" }),
});

const INDEXES = {
  principals: { label: "By Principal", title: text("By Principal"), icon: "account" },
  resources: { label: "By Resource", title: text("By Resource"), icon: "symbol-namespace" },
} as const;

export const indexNode = (address: Address, by: AclIndex): Node => ({ ...LIST, ...INDEXES[by], address });

const isDeny = (acl: Acl): boolean => acl.permissionType === "DENY";

/** The row of a principal or resource pattern; undefined without entries. */
export function selectionNode(address: Address, by: AclIndex, acls: readonly Acl[]): Node | undefined {
  const [first] = acls;
  if (!first) return undefined;
  const denied = acls.filter(isDeny).length;
  return {
    ...LIST,
    address,
    label: by === "principals" ? shown(first.principal) : formatResource(first),
    name: by === "principals" ? first.principal : first.name,
    detail: [
      ...(by === "resources" ? describePattern(first) : []),
      plural(acls.length, "1 entry", "{0} entries"),
      ...(denied ? [text("{0} with DENY", count(denied))] : []),
    ],
    icon: INDEXES[by].icon,
  };
}

const formatResource = ({ resourceType, name }: Acl): string => `${resourceType} ${shown(name)}`;

/** A prefix is not written `orders*`, since that is a literal name to Kafka, and a common mistake. */
function describePattern({ patternType, name }: Acl): readonly Text[] {
  if (patternType === "LITERAL") return name === "*" ? [text("wildcard")] : [];
  return [patternType === "PREFIXED" ? text("prefixed") : verbatim(patternType)];
}

/** An entry, without what the row above it says. */
export function entryNode(parent: Address, by: AclSelection["by"], acl: Acl): Node {
  return {
    address: child(parent, getEntryKey(acl)),
    kind: "kafka.acl",
    label: `${acl.permissionType} ${acl.operation}`,
    detail: [
      ...(by === "principals" ? [] : [verbatim(shown(acl.principal))]),
      ...(by === "resources" ? [] : [verbatim(formatResource(acl)), ...describePattern(acl)]),
      ...(acl.host === "*" ? [] : [text("from host {0}", shown(acl.host))]),
    ],
    icon: isDeny(acl) ? "circle-slash" : "check",
    ...(isDeny(acl) && { tone: "warning" }),
    expandable: false,
    readable: true,
    role: text("ACL entry"),
  };
}

const NOTES = {
  noAuthorizer: { label: "No authorizer", title: text("No authorizer"), detail: [text("Kafka checks no ACLs")] },
  noEntries: {
    label: "No entries",
    title: text("No entries"),
    detail: [text("the authorizer's default applies")],
  },
} as const;

/** The row of a tree that says why there are no entries. */
export const noteNode = (parent: Address, note: keyof typeof NOTES): Node => ({
  ...NOTES[note],
  address: child(parent, note),
  kind: "kafka.acl",
  icon: "info",
  tone: "muted",
  expandable: false,
  readable: false,
});

export const isNote = ({ path }: Address): boolean => Object.hasOwn(NOTES, path.at(-1) ?? "");

export const ACL_FACTS: readonly Fact[] = [
  text("These are entries, not effective rights: DENY wins, and super users and external roles are not listed."),
  text("If no entry matches a resource, only super users may use it, unless allow.everyone.if.no.acl.found is true."),
].map((value) => ({ label: text("ACLs"), value, isSelfExplanatory: true }));

export const entryFacts = (acl: Acl): readonly Fact[] => [
  { label: text("Principal"), value: verbatim(shown(acl.principal)) },
  { label: text("Resource"), value: verbatim(`${formatResource(acl)} (${acl.patternType})`) },
  { label: text("Host"), value: verbatim(shown(acl.host)) },
];
