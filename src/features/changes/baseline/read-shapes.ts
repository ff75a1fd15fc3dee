// Reduces the changes of a comparison to the shape of the run, which a baseline is compared with.
// 1. Each change gets a pattern from its name. 2. Where there are too many patterns, wider ones replace them.
// 3. The new values of each pattern pass through its builder, one at a time.

import { type Address, containsAddress } from "../../../core/address";
import { getOrCreate } from "../../../core/collections/group-by";
import { inSlices, TimeSlice } from "../../../core/deadline";
import { isFailure, orFailure } from "../../../core/failure";
import type { Mask } from "../../masking/mask";
import { type Change, cacheByTopic } from "../change";
import type { MarkedDocuments } from "../change-values";
import type { CheckedPlace } from "../checks/checked-place";
import { UNREAD_WORK } from "../checks/unread-work";
import { hasWrittenValue } from "../checks/wrong-values/value-reader";
import type { ChangesHost } from "../host";
import { FormerNames } from "./hidden-names";
import { derivePattern, findNamedPattern, formatSegment, joinPattern, type PatternSource } from "./patterns";
import type { RunRoot, RunShapes, SeenShape } from "./run-shapes";
import type { ShapeGap } from "./shape";
import { ShapeBuilder } from "./shape-builder";
import { createShapeReader } from "./shape-reader";

/** Max patterns with the same first level, and in one database. More mean that IDs were not recognized. */
const [MAX_PATTERNS_OF_PREFIX, MAX_PATTERNS] = [200, 1_000];

type Pattern = Pick<SeenShape, "container" | "name" | "namedPattern">;

interface PatternChanges extends Pattern {
  readonly changes: Change[];
}

/** @param mask for an agent, whose shapes tell nothing about a masked field */
export async function readShapes(
  host: ChangesHost,
  mark: MarkedDocuments & { readonly takenAt: number; readonly places: readonly Address[] },
  compared: readonly CheckedPlace[],
  { comparedAt, mask }: { readonly comparedAt: number; readonly mask?: Mask },
  signal: AbortSignal,
): Promise<RunShapes> {
  const labels = labelConnections(host, mark.places);
  const roots = new Map(compared.map(({ mark: { address, root } }) => [toConnectionId(address), root]));
  const formerNames = new FormerNames();
  const getSource = (address: Address): PatternSource => {
    const id = toConnectionId(address);
    return { label: labels.get(id) ?? "", root: roots.get(id), formerNames };
  };
  const toPlace = (address: Address) => formatPlace(getSource(address), address);
  const builders = new Map<string, ShapeBuilder>();
  const getBuilder = ({ container, name, namedPattern }: Pattern) =>
    getOrCreate(
      builders,
      container + name,
      () => new ShapeBuilder({ container, name, namedPattern }, { markedAt: mark.takenAt, comparedAt }, formerNames),
    );
  const slice = new TimeSlice();
  for (const checked of compared) {
    const origin = getSource(checked.mark.address);
    const readValues = createShapeReader(host, mark, checked.mark, mask, signal);
    const groups = await groupByPattern(origin, checked.changes, signal);
    for (const group of await inSlices(limitPatterns(groups), signal)) {
      const builder = getBuilder(group);
      for (const change of group.changes) {
        if (slice.isOver) await slice.next(signal);
        builder.addChange(change);
        if (!hasWrittenValue(change.after?.type ?? "topic")) continue;
        if (isFailure(await readValues(change, builder).catch(orFailure(signal)))) builder.hasUnreadValues = true;
      }
    }
    for (const consumption of checked.list("consumed")) {
      const { address, source } = consumption;
      const name = checked.mark.nameItem?.(address) ?? { path: source };
      if (consumption.consumed) getBuilder(derivePattern(origin, { address, name })).addConsumption(consumption);
    }
  }
  const findChecked = (address: Address) => compared.find(({ mark: own }) => containsAddress(own.address, address));
  return {
    shapes: new Map([...builders].map(([pattern, builder]) => [pattern, builder.finish()])),
    marked: mark.places.map(toPlace),
    databases: compared.flatMap(({ mark: { address, nameItem } }) =>
      address.path.length && nameItem?.(address).scope !== undefined
        ? toPlace({ ...address, path: address.path.slice(0, 1) })
        : [],
    ),
    roots: listRoots(compared, getSource),
    formerNames,
    gaps: mark.places.flatMap((address) => listGaps(address, findChecked(address), toPlace)),
    toPlace: (address) => (labels.has(toConnectionId(address)) ? toPlace(address) : undefined),
  };
}

const toConnectionId = ({ profile, connection }: Address): string => `${profile}:${connection}`;

/** A connection is named by its system, which is the same on every machine, unless the mark has several of them. */
function labelConnections(host: ChangesHost, places: readonly Address[]): ReadonlyMap<string, string> {
  const all = [...new Map(places.map((address) => [toConnectionId(address), address])).values()];
  const getSystem = (address: Address) => host.findSystem(address)?.id ?? address.connection;
  const namings = [getSystem, ({ connection }: Address) => connection];
  return new Map(
    all.map((address) => {
      const naming = namings.find((name) => all.every((other) => other === address || name(other) !== name(address)));
      return [toConnectionId(address), (naming ?? toConnectionId)(address)];
    }),
  );
}

/** At most one for each connection. */
function listRoots(compared: readonly CheckedPlace[], getSource: (address: Address) => PatternSource): RunRoot[] {
  return [...Map.groupBy(compared, ({ mark }) => toConnectionId(mark.address)).values()].flatMap(([first, second]) => {
    if (!first?.mark.root) return [];
    const { address: marked, root, nameItem } = first.mark;
    const isChroot = root.length > 0;
    if (!nameItem || (!isChroot && (second || !marked.path.length))) return [];
    const address = { ...marked, path: isChroot ? [] : marked.path };
    return { pattern: joinPattern(derivePattern(getSource(address), { address, name: nameItem(address) })), isChroot };
  });
}

/** The text with which the patterns in a place begin. The address of a prefix ends with an empty segment. */
function formatPlace({ label, root = [] }: PatternSource, { path }: Address): string {
  const place = [label, ...[...root, ...path].map((segment) => segment && formatSegment(segment))].join("/");
  return path.at(-1) === "" ? place.slice(0, -1) : `${place}/`;
}

/** @param checked undefined: it could not be marked */
function listGaps(
  address: Address,
  checked: CheckedPlace | undefined,
  toPlace: (address: Address) => string,
): readonly ShapeGap[] {
  if (!checked) return [{ place: toPlace(address), affects: "all" }];
  const { mark, coverage } = checked;
  // A mark that may not read values says so in its first gap.
  const isNamesOnly = mark.readsValues === false;
  const all = [...mark.coverage.gaps.slice(Number(isNamesOnly)), ...coverage.gaps];
  const ofGroups = checked.list(
    "gaps",
    UNREAD_WORK.filter(({ runsWithoutChanges }) => runsWithoutChanges),
  );
  return [
    ...all.map(({ place = address }): ShapeGap => ({ place: toPlace(place), affects: "all" })),
    ...(isNamesOnly ? [{ place: toPlace(address), affects: "written" } as const] : []),
    ...ofGroups.map(({ place = address }): ShapeGap => ({ place: toPlace(place), affects: "consumed" })),
  ];
}

/** Leaves out what only time has changed, and records that may still be aborted. */
async function groupByPattern(
  source: PatternSource,
  changes: readonly Change[],
  signal: AbortSignal,
): Promise<readonly PatternChanges[]> {
  const groups = new Map<string, PatternChanges>();
  const findGroup = cacheByTopic(({ address, name: own }) => {
    const { container, name } = derivePattern(source, { address, name: own });
    return getOrCreate(groups, container + name, () => ({
      container,
      name,
      namedPattern: findNamedPattern(own, name),
      changes: [],
    }));
  });
  const slice = new TimeSlice();
  for (const change of changes) {
    if (slice.isOver) await slice.next(signal);
    if (change.isExpired || change.record?.isUncommitted || change.before?.type === "partition") continue;
    findGroup(change).changes.push(change);
  }
  return [...groups.values()];
}

/** Replaces too many similar patterns with one, in three ever wider steps. Run it with `inSlices`. */
function* limitPatterns(groups: readonly PatternChanges[]): Generator<void, readonly PatternChanges[]> {
  const named = yield* joinPatterns(groups, MAX_PATTERNS_OF_PREFIX, ({ namedPattern }) => namedPattern);
  const toPrefix = ({ name }: Pattern) => /^[^:/]*[:/]/.exec(name)?.[0].concat("**");
  const toAll = ({ changes }: PatternChanges) => (changes.length > MAX_PATTERNS_OF_PREFIX ? undefined : "**");
  return yield* joinPatterns(yield* joinPatterns(named, MAX_PATTERNS_OF_PREFIX, toPrefix), MAX_PATTERNS, toAll);
}

/** Joins the patterns that have the same wider one, where there are more than `max` of them. */
function* joinPatterns(
  groups: readonly PatternChanges[],
  max: number,
  widen: (group: PatternChanges) => string | undefined,
): Generator<void, readonly PatternChanges[]> {
  const toId = (group: PatternChanges) => group.container + (widen(group) ?? group.name);
  const sizes = new Map<string, number>();
  for (const [at, group] of groups.entries()) {
    const id = toId(group);
    sizes.set(id, (sizes.get(id) ?? 0) + 1);
    if (at % 1_000 === 999) yield;
  }
  const joined = new Map<string, PatternChanges>();
  const kept: PatternChanges[] = [];
  for (const [at, group] of groups.entries()) {
    const id = toId(group);
    if ((sizes.get(id) ?? 0) <= max) kept.push(group);
    else {
      const create = () => ({ container: group.container, name: widen(group) ?? "", changes: [] });
      const { changes } = getOrCreate(joined, id, create);
      for (const change of group.changes) changes.push(change);
    }
    if (at % 1_000 === 999) yield;
  }
  return kept.concat(...joined.values());
}
