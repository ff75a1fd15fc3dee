// Tells replica sets apart without a login. Their names prove nothing, since most are called “rs0”.
import { type AnnouncedServer, proposeEntries } from "../../kit/announced-nodes";
import { formatHostPort, type HostPort, parseHostPort } from "../../kit/fields";
import { documentIn, readElements, textIn, valueAt } from "../bson/elements";
import { dialledServer, FIELDS, type Target } from "./failures";

/** What one member reveals about its replica set. */
export interface SetIdentity {
  /**
   * With access control, the key that signs the cluster time. Its ID is the cluster time at which it was made. Absent on
   * an arbiter, and on a member that is starting.
   */
  readonly keyId?: string;
  /** true: the cluster time is not signed, so there is no access control, and anyone may read `setId` */
  readonly isOpen: boolean;
  /** `replicaSetId` of the configuration */
  readonly setId?: string;
  /** absent before MongoDB 4.4 */
  readonly processId?: string;
  readonly me: string;
  readonly members: readonly string[];
}

export const GET_CONFIG = { replSetGetConfig: 1 };

const hexAt = (response: Buffer, ...path: string[]): string | undefined =>
  valueAt(response, ...path)?.bytes.toString("hex");

export const parseSetId = (response: Buffer): string | undefined =>
  hexAt(response, "config", "settings", "replicaSetId");

export function parseSetIdentity(hello: Buffer): SetIdentity {
  const keyId = hexAt(hello, "$clusterTime", "signature", "keyId");
  const isOpen = /^0+$/.test(keyId ?? "");
  const lists = ["hosts", "passives", "arbiters"].flatMap((name) => documentIn(valueAt(hello, name)) ?? []);
  return {
    keyId: isOpen ? undefined : keyId,
    isOpen,
    processId: hexAt(hello, "topologyVersion", "processId"),
    me: textIn(valueAt(hello, "me")),
    members: lists.flatMap((list) => readElements(list).map(textIn)),
  };
}

export function isSameSet(ours: SetIdentity, other: SetIdentity): boolean {
  if (ours.setId && other.setId) return ours.setId === other.setId;
  if (ours.keyId && other.keyId) return ours.keyId === other.keyId;
  // Without IDs, it must at least know our member, unless that is hidden.
  return !ours.members.includes(ours.me) || other.members.includes(ours.me);
}

/**
 * An announced member, as its failures name it.
 * @param unreached further members for the proposed map
 * @param own a host of the URL
 */
export function describeMember(
  member: HostPort,
  unreached: readonly string[],
  own: HostPort,
  serverAt: (address: HostPort) => Target,
): AnnouncedServer {
  const announced = formatHostPort(member);
  const target = serverAt(member);
  const unmapped = unreached.filter((name) => {
    const address = parseHostPort(name);
    return address && formatHostPort(serverAt(address)) === name;
  });
  return {
    server: dialledServer(target).server,
    fields: { ...FIELDS, host: undefined },
    hostPort: formatHostPort(target),
    announced,
    proposed: proposeEntries([announced, ...unmapped], serverAt(own)),
  };
}
