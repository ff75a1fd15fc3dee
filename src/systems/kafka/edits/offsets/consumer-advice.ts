// What the edits of a group say about its consumers: how to stop them, and what Kafka cannot tell about them.

import { shown } from "../../../../core/bytes";
import { StillInUse } from "../../../../core/edits/still-in-use";
import type { FailureParts } from "../../../../core/failure";
import { findSinkOfClient, findSinkOfGroup } from "../../../../core/frameworks/consumer-groups";
import { type Text, text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import type { Member } from "../../client/group-details";
import type { GroupListing } from "../../client/groups";
import { warnOfSinkSkip, warnOfUnknownSinkSkip } from "../../connect/sink-advice";
import type { KafkaEditContext } from "../context";

/** How to stop these members if they are the tasks of a sink connector, for which a pause is not enough. */
export function adviseSinkStop(members: readonly Member[]): Text | undefined {
  const [name] = members.flatMap(({ clientId }) => findSinkOfClient(clientId) ?? []);
  if (name === undefined) return undefined;
  return text(
    "Stop the connector {0} with {1} (Kafka 3.5 or later), and resume it afterwards. The tasks of a paused connector stay in the group.",
    shown(name),
    `PUT /connectors/${encodeURIComponent(name)}/stop`,
  );
}

/**
 * Whether the group is empty even while its consumers run. It gets its protocol type from its first member, and a
 * consumer that calls `assign()` commits without becoming one.
 */
export const hidesConsumers = ({ protocolType }: GroupListing): boolean => protocolType === "";

export function warnOfHiddenConsumers(groups: readonly GroupListing[]): readonly Text[] {
  const names = abbreviateNames(groups.filter(hidesConsumers).map(({ id }) => shown(id)));
  if (!names) return [];
  return [
    text(
      "Stop the consumers of {0} first, or their next commit undoes this change. Kafka cannot tell whether any are running, because they commit without joining the group, as with assign().",
      names,
    ),
  ];
}

/** Why the record at the committed offset need not be the one that the group fails on. */
export async function warnOfGoodRecord(context: KafkaEditContext, group: string): Promise<readonly Text[]> {
  const sink = await context.findSink(group);
  if (sink) return warnOfSinkSkip(sink);
  const name = findSinkOfGroup(group);
  if (name !== undefined) return warnOfUnknownSinkSkip(name);
  return [
    text(
      "This may be a good record. A consumer that commits in batches can fail on a later one, or in another partition. Check that its error is about this record.",
    ),
  ];
}

export const WAITING: Text = text("Waiting for the group to become empty.");

/** Refuses an edit that needs an empty group. */
export const groupInUse = (id: string, parts: FailureParts): StillInUse =>
  new StillInUse({ question: text("Wait for the consumers of {0} to stop?", shown(id)), step: WAITING }, parts);
