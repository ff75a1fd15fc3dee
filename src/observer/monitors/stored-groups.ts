import type { Address } from "../../core/address";
import { isRecord } from "../../core/collections/is-record";
import type { GroupMemory, LagMemory } from "../../features/lag/past/memory";
import { type Check, HistoryStore, type HistoryStoreParts } from "./history-store";

/** What the lag monitors have measured of their groups and queues. */
export class StoredGroups extends HistoryStore<GroupMemory> {
  constructor(parts: HistoryStoreParts) {
    super({ name: "lag", maxBytes: 2 ** 20, isItem: isGroup, shrink: withoutTimeline }, parts);
  }

  readonly open = (connection: Address): LagMemory => ({
    load: async () => [...this.load(connection).values()],
    save: (list) => this.save(connection, list),
  });
}

const withoutTimeline = (group: GroupMemory): GroupMemory => ({
  ...group,
  timeline: { points: [], members: [], incidents: [] },
});

const isAmount: Check = (value) => typeof value === "number" && value >= 0 && Number.isFinite(value);
const isOffset: Check = (value) => typeof value === "string" && /^-?\d{1,40}$/.test(value);
const isListOf = (value: unknown, check: Check): boolean => Array.isArray(value) && value.every(check);
const areOptional = (values: readonly unknown[], check: Check): boolean =>
  values.every((value) => value === undefined || check(value));

const isGroup = (value: unknown, isTime: Check): value is GroupMemory =>
  isRecord(value) &&
  typeof value.id === "string" &&
  isTime(value.takenAt) &&
  isListOf(value.waits, (wait) => isWait(wait, isTime)) &&
  isListOf(value.logIds ?? [], (pair) => isListOf(pair, (part) => typeof part === "string")) &&
  isRecord(value.timeline) &&
  areOptional([value.timeline.partialUntil], isTime) &&
  isListOf(value.timeline.points, (point) => isPoint(point, isTime)) &&
  isListOf(value.timeline.members, (point) => isPoint(point, isTime) && isAmount(point[2])) &&
  isListOf(value.timeline.incidents, (incident) => isIncident(incident, isTime));

const isPoint = (value: unknown, isTime: Check): value is readonly unknown[] =>
  Array.isArray(value) && isTime(value[0]) && (value[1] === null || isAmount(value[1]));

const isWait = (value: unknown, isTime: Check): boolean =>
  isRecord(value) &&
  typeof value.partition === "string" &&
  typeof value.place === "string" &&
  isTime(value.since) &&
  areOptional([value.waitingAfter, value.progressAt, value.stuckAt], isTime) &&
  areOptional([value.gap], isAmount) &&
  isOffset(value.endThen);

const isIncident = (value: unknown, isTime: Check): boolean =>
  isRecord(value) &&
  (value.kind === "stall" || value.kind === "reset" || value.kind === "loss") &&
  [value.from, value.to].every(isTime) &&
  typeof value.topic === "string" &&
  Number.isInteger(value.partition) &&
  typeof (value.hasOthers ?? false) === "boolean" &&
  areOptional([value.offset, value.before], isOffset);
