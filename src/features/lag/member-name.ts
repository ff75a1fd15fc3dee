// The one name of a member, in verdicts, causes, events, remarks, tables and the API.
import { clip, shown } from "../../core/bytes";
import type { MemberSample } from "../../core/contract/lag";
import type { PastMember } from "../../core/contract/lag-past";
import { shortenClientId } from "../../core/frameworks/kafka-clients";

/** A member as a sample or the past has it. Of one that joined before the known past, only the ID may be known. */
export type NamedMember = MemberSample | PastMember | Pick<PastMember, "id">;

/** The names of the members that run in containers, by the members' IDs. */
export type MemberNames = ReadonlyMap<string, string> | undefined;

const MAX_CLIENT_LENGTH = 24;

/** The name of a client, for a sentence about several of its members. */
export const nameClient = (clientId: string): string => shown(clip(shortenClientId(clientId), MAX_CLIENT_LENGTH));

/** A Kafka member's name: that of its container, or else one such as `billing#3f2a`, which ends like the ID in its log. */
export function nameMember(member: NamedMember, names: MemberNames): string {
  const clientId = "clientId" in member ? member.clientId : "client" in member ? member.client : "";
  return names?.get(member.id) ?? `${nameClient(clientId)}#${shown(member.id.slice(-4))}`;
}

/** The name for a sentence that sends the user to the member's log. Outside of a container, that takes its host. */
export const nameMemberWithHost = (member: MemberSample | PastMember, names: MemberNames): string =>
  names?.get(member.id) ?? `${nameMember(member, names)} (${shown(member.host)})`;

/** The name of a consumer of a stream or queue, or of a worker, whose ID is its name. */
export const nameConsumer = (
  { id, clientId = id }: { readonly id: string; readonly clientId?: string },
  names: MemberNames,
): string => names?.get(id) ?? shown(clientId);
