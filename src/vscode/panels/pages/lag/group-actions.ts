import type { Address } from "../../../../core/address";
import type { Edit } from "../../../../core/contract/edit";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { listHeldUp } from "../../../../features/lag/held-up";
import { nextReadableOffset } from "../../../../features/lag/sample";
import type { GroupLag, LagSnapshot } from "../../../../features/lag/snapshot";
import type { LagService } from "../../../../observer/monitors/lag-service";
import { openDocument, toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import { findEdit } from "../../frame/place-offer";
import { editGroup } from "../monitors/group-item";
import { CONNECTOR_ACTIONS } from "./group-fixes";
import { parsePosition } from "./lag-events";
import { PARTITION_ACTIONS, parsePartitionRowId } from "./partition-table";

interface PanelState {
  readonly service: LagService;
  readonly context: FeatureContext;
  readonly connection: Address;
  readonly snapshot: LagSnapshot | undefined;
}

const findGroup = ({ snapshot }: PanelState, id: string) => snapshot?.groups.find(({ sample }) => sample.id === id);

const EDITS: readonly Edit[] = [PARTITION_ACTIONS.skip, PARTITION_ACTIONS.reset, ...CONNECTOR_ACTIONS].map(
  ({ id, label }) => ({
    id,
    title: label,
    on: [],
    group: "change",
  }),
);

/** Runs an action of the details of a Kafka group. The row is the group, or one of its partitions. */
export async function actOnPartition(panel: PanelState, action: string, row: string): Promise<void> {
  const { service, context, connection } = panel;
  const own = findGroup(panel, row);
  const target = own ? findOnlyHeldUp(own) : parsePartitionRowId(row);
  const group = own?.sample.id ?? target?.group;
  const { signal } = new AbortController();
  if (target && action === PARTITION_ACTIONS.open.id) return openNextRecord(panel, target, signal);
  const edit = EDITS.find(({ id }) => id === action);
  if (!edit || group === undefined) return;
  if (CONNECTOR_ACTIONS.some(({ id }) => id === action)) {
    // If the connector's state is unknown at the moment, the edit asks for the connector.
    await context.editor.run(edit, [own?.sample.connector?.address ?? connection]);
    return service.refresh(connection);
  }
  const partition = target && (await service.partitionAddress(connection, target, signal));
  // Without a partition, the edit asks for one.
  const targets = [await service.groupAddress(connection, group, signal), ...(partition ? [partition] : [])];
  await editGroup(service, connection, findGroup(panel, group), () => context.editor.run(edit, targets));
}

/** @param to Without it, the edit asks. */
export async function resetOffsets(panel: PanelState, id: string, to?: "earliest"): Promise<void> {
  const { service, context, connection } = panel;
  const group = findGroup(panel, id);
  const edit = findEdit(context.services.observer, connection, "resetOffsets");
  const target = await service.groupAddress(connection, id, new AbortController().signal);
  // Without a commit, the edit cannot tell the group's topic once its members have gone.
  const [topic, other] = new Set(group?.sample.partitions.map((partition) => partition.topic));
  const answers = to && { to, ...(topic && !other && { topic }) };
  if (edit) await editGroup(service, connection, group, () => context.editor.run(edit, [target], answers));
}

/** Opens the record of an event, or the next one if its offset holds a transaction marker or was compacted away. */
export async function openPosition(service: LagService, connection: Address, name: string): Promise<void> {
  const position = parsePosition(name);
  const record = position && (await service.nextRecord(connection, position, new AbortController().signal));
  if (!record) throw new Failure({ code: "notFound", what: text("The record {0} no longer exists.", name) });
  await openDocument(toUri(record.address));
}

function findOnlyHeldUp(group: GroupLag) {
  const [first, other] = listHeldUp(group);
  return first && !other ? { ...first.sample, group: group.sample.id } : undefined;
}

async function openNextRecord(
  panel: PanelState,
  { group, topic, partition }: { readonly group: string; readonly topic: string; readonly partition: number },
  signal: AbortSignal,
): Promise<void> {
  const { service, connection } = panel;
  const partitions = findGroup(panel, group)?.sample.partitions;
  const sample = partitions?.find((candidate) => candidate.topic === topic && candidate.partition === partition);
  const offset = sample && nextReadableOffset(sample);
  const record =
    offset === undefined ? undefined : await service.nextRecord(connection, { topic, partition, offset }, signal);
  if (record) return openDocument(toUri(record.address));
  throw new Failure({
    code: "notFound",
    what: text("{0} has no unread record in {1}.", group, `${topic}/${partition}`),
  });
}
