import { stat } from "node:fs/promises";
import { type Address, formatAddress, root } from "../../../core/address";
import type { EditStep, RestoreSource } from "../../../core/contract/edit";
import { gapText } from "../../../core/coverage";
import { Failure, formatReason, hasCode, orFailure } from "../../../core/failure";
import { inEnglish, type Text, text } from "../../../core/text";
import { withoutNested } from "../../changes/marked-places";
import type { Observer } from "../../observer";
import { exportToFile, findTrace } from "../transfer/export-items";
import {
  type Checkpoint,
  type CheckpointContent,
  type CheckpointPart,
  digestRoute,
  hasSameServer,
  isCovered,
  listPlaces,
  noCheckpoints,
  refuseProduction,
} from "./checkpoint";
import { type CheckpointStore, getPartFile } from "./checkpoint-store";

/** The context of one call that saves or restores a checkpoint. */
export interface CheckpointCall {
  readonly observer: Observer;
  readonly store: CheckpointStore;
  readonly progress: (step: EditStep) => void;
  readonly signal: AbortSignal;
}

/**
 * Saves these places. A connection that cannot be saved is listed as omitted, unless that leaves nothing.
 * @param allowTrace Asks whether values may be read although that leaves this trace.
 */
export async function saveCheckpoint(
  call: CheckpointCall,
  all: readonly Address[],
  allowTrace: (place: Address, trace: Text) => Promise<boolean>,
): Promise<Checkpoint> {
  const { observer, store, signal } = call;
  refuseProduction(observer, all);
  return store.add({ isUndo: false }, async (folder) => {
    const { parts, omitted }: CheckpointContent = { parts: [], omitted: [] };
    let failure: Failure | undefined;
    for (const places of groupByConnection(all))
      try {
        if (!(await findRestoreSource(call, places[0]))) {
          omitted.push({ places });
          continue;
        }
        const why = await findTrace(observer, places[0], signal);
        if (why && !(await allowTrace(places[0], why)))
          throw new Failure({ code: "forbidden", what: text("Nothing was exported."), why });
        parts.push(await exportPart(call, places, getPartFile(folder, parts.length)));
      } catch (error) {
        failure = orFailure(signal)(error);
        omitted.push({ places, why: inEnglish(formatReason(failure)) });
      }
    if (parts.length) return { parts, omitted };
    throw failure ?? noCheckpoints();
  });
}

/** Exports the places of one connection. The user has accepted the trace, at the latest when saving the checkpoint. */
export async function exportPart(
  call: CheckpointCall,
  places: CheckpointPart["places"],
  file: string,
): Promise<CheckpointPart> {
  const { observer, progress, signal } = call;
  const route = digestRoute(observer, places[0]);
  const identity = await identifyServer(call, places[0]);
  const report = (step: EditStep) => progress({ text: text("{0}: {1}", places[0].connection, step.text) });
  const { read, gaps } = await exportToFile(
    observer,
    { places, isCheckpoint: true, allowTrace: true },
    file,
    report,
    signal,
  );
  const { size: bytes } = await stat(file);
  return { places, ...route, identity, items: read, bytes, gaps: gaps.map(gapText).map(inEnglish) };
}

export const identifyServer = async (call: CheckpointCall, place: Address): Promise<string | undefined> =>
  (await findRestoreSource(call, place))?.identify(call.signal);

/** The newest checkpoint that this workspace has saved of exactly these places, on their present servers. */
export async function findCheckpoint(
  { observer, store }: Pick<CheckpointCall, "observer" | "store">,
  places: readonly Address[],
): Promise<Checkpoint | undefined> {
  return (await store.list()).checkpoints.find((one) => {
    const saved = listPlaces(one);
    const isSame = saved.every((place) => isCovered(place, places)) && places.every((place) => isCovered(place, saved));
    return isSame && !one.isUndo && store.isOwn(one) && one.parts.every((part) => hasSameServer(observer, part));
  });
}

const groupByConnection = (places: readonly Address[]): readonly CheckpointPart["places"][] =>
  [
    ...Map.groupBy(withoutNested(places), ({ profile, connection }) =>
      formatAddress(root(profile, connection)),
    ).values(),
  ].flatMap(([first, ...rest]): CheckpointPart["places"][] => (first ? [[first, ...rest]] : []));

/** Returns the `RestoreSource` of a place, or undefined if its system has no checkpoints. */
export async function findRestoreSource(
  { observer, signal }: CheckpointCall,
  place: Address,
): Promise<RestoreSource | undefined> {
  try {
    return await observer.withEdits(place, signal, async ({ restore }) => restore);
  } catch (error) {
    if (hasCode(error, "unsupported")) return undefined;
    throw error;
  }
}
