// The group that an edit is for, and the pending entries that the user chooses.

import { type Address, segment, segmentBytes } from "../../../../core/address";
import type { Answers, EditInput } from "../../../../core/contract/edit";
import type { MemberSample } from "../../../../core/contract/lag";
import { isReleased, type PendingRow } from "../../../../core/contract/pending";
import { Failure } from "../../../../core/failure";
import { count, plural, type Text, text } from "../../../../core/text";
import { invalid, typed } from "../../../kit/edits";
import { shownKey } from "../../../kit/keys/edited-key";
import type { RedisEditContext } from "../../keys/edit-context";
import { type GroupTarget, noGroup, readPending, rejectGroupError } from "../../lag/pending";
import { parseEntry } from "../../values/entry-target";
import { consumersIn, type GroupInfo, groupsIn, type StreamInfo, streamIn } from "../../values/xinfo";
import { createReader } from "../context";

/** Entries of one edit. More need another one. */
const MAX_ENTRIES = 10_000;
/** Consumers that are offered as a choice, those with the most entries. */
const MAX_CONSUMERS = 20;

const [ALL, SELECTED, OF_CONSUMER] = ["all", "selected", "consumer:"];

export function requireGroup([address]: readonly Address[]): GroupTarget {
  const group = address && parseEntry(address);
  if (!group) throw invalid(text("Choose one consumer group."));
  return group;
}

export const describeGroup = ({ name, key, db }: GroupTarget): Text =>
  text("Group {0} of the stream {1} in database {2}.", shownKey(name), shownKey(key), `${db}`);

export const readConsumers = (context: RedisEditContext, group: GroupTarget) =>
  createReader(context, group).ask("XINFO", "CONSUMERS", group.name).then(consumersIn, rejectGroupError);

export interface GroupState {
  readonly info: StreamInfo;
  readonly group: GroupInfo;
}

export async function readGroup(context: RedisEditContext, target: GroupTarget): Promise<GroupState> {
  const [about = null, listed = null] = await createReader(context, target)
    .askAll([
      ["XINFO", "STREAM"],
      ["XINFO", "GROUPS"],
    ])
    .catch(rejectGroupError);
  const group = groupsIn(listed).find(({ name }) => name.equals(target.name));
  if (!group) throw noGroup();
  return { info: streamIn(about), group };
}

const findSelected = ([, entry]: readonly Address[]): string | undefined => entry && parseEntry(entry)?.name.toString();

/** The question which entries are meant. There is none if it would have only one answer. */
export async function askEntries(
  context: RedisEditContext,
  consumers: readonly MemberSample[],
  targets: readonly Address[],
): Promise<readonly EditInput[]> {
  // The group's total also has the entries that XNACK has released, which belong to no consumer.
  const total = (await readGroup(context, requireGroup(targets))).group.pending;
  const holders = consumers
    .map(({ id, clientId, pending = 0n }) => ({ id, clientId, pending }))
    .filter(({ pending }) => pending > 0n && pending < total)
    .sort((one, other) => Number(other.pending - one.pending));
  const selected = findSelected(targets);
  const options = [
    ...(selected ? [{ value: SELECTED, label: text("The selected entry, {0}", selected) }] : []),
    ...holders.slice(0, MAX_CONSUMERS).map(({ id, clientId, pending }) => ({
      value: OF_CONSUMER + id,
      label: plural(pending, "The 1 entry of {1}", "The {0} entries of {1}", clientId),
    })),
    { value: ALL, label: text("All {0} pending entries", count(total)) },
  ];
  return total > 1n && options.length > 1
    ? [{ name: "entries", type: "choice", label: text("Pending entries"), options }]
    : [];
}

export interface ChosenEntries {
  readonly entries: readonly PendingRow[];
  /** True: more entries are pending than one edit takes. */
  readonly isCut: boolean;
}

/** The entries that are pending now. The edit changes no other. */
export async function readChosen(
  context: RedisEditContext,
  targets: readonly Address[],
  answers: Answers,
): Promise<ChosenEntries> {
  const group = requireGroup(targets);
  const selected = findSelected(targets);
  const choice = typed(answers, "entries") || (selected ? SELECTED : ALL);
  const id = choice === SELECTED ? selected : undefined;
  const consumer = choice.startsWith(OF_CONSUMER)
    ? Buffer.from(segmentBytes(choice.slice(OF_CONSUMER.length)))
    : undefined;
  const found = await readPending(createReader(context, group), group, {
    from: id,
    to: id,
    consumer,
    limit: MAX_ENTRIES + 1,
  });
  if (!found.length) throw new Failure({ code: "changed", what: text("None of these entries is pending any more.") });
  return { entries: found.slice(0, MAX_ENTRIES), isCut: found.length > MAX_ENTRIES };
}

/** The sentences of a plan that say which entries it changes. */
export function describeChosen(group: GroupTarget, { entries, isCut }: ChosenEntries): readonly Text[] {
  const held = entries.filter((entry) => !isReleased(entry));
  const released = entries.length - held.length;
  return [
    ...describeHeld(held),
    ...(released
      ? [
          plural(
            released,
            "1 entry was released with XNACK, and has no consumer.",
            "{0} entries were released with XNACK, and have no consumer.",
          ),
        ]
      : []),
    ...(isCut ? [text("These are only the oldest {0}. Repeat this for the others.", count(entries.length))] : []),
    describeGroup(group),
  ];
}

function describeHeld(entries: readonly PendingRow[]): readonly Text[] {
  const [first, last] = [entries[0], entries.at(-1)];
  if (!first || !last) return [];
  const holders = new Set(entries.map(({ consumer }) => segment(consumer)));
  const holder = holders.size === 1 ? shownKey(first.consumer) : text("{0} consumers", count(holders.size));
  return [
    first === last
      ? text("Entry {0}, pending at {1}.", first.id, holder)
      : text("Entries {0} to {1}, pending at {2}.", first.id, last.id, holder),
  ];
}
