// A restore compares the servers with the checkpoint three times: for the confirmation (here), for the writes, and to
// check the result (both in `apply-restore.ts`).

import { type Address, findCommonPlace } from "../../../core/address";
import type { SideLoss } from "../../../core/contract/side-loss";
import type { Difference } from "../../../core/edits/restore-groups";
import { RestoreGroups } from "../../../core/edits/restore-groups";
import { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { formatPlaces } from "../../../core/wording/place-names";
import type { Observer } from "../../observer";
import { requireEditable } from "../plan-edit";
import { type Checkpoint, type CheckpointPart, hasSameServer, listPlaces, refuseProduction } from "./checkpoint";
import { getPartFile } from "./checkpoint-store";
import { type ComparedPart, comparePart, openPartFile, type RestorePart } from "./compare-part";
import { type CheckpointCall, identifyServer } from "./save-checkpoint";

/** What a restore would do. The user can still leave out the groups of its differences. */
export interface PlannedRestore {
  readonly checkpoint: Checkpoint;
  readonly parts: readonly ComparedPart[];
  /** See `RestoreInput`. */
  readonly skipsNewRecords: boolean;
}

/** A server that is not known to be the one that a checkpoint was saved from. */
export interface DoubtedServer {
  readonly places: readonly Address[];
  /** The identity that the server reports now, or undefined if it reports no usable one. */
  readonly identity: string | undefined;
  readonly why: Text;
}

export interface RestoreOptions {
  /** The places that the plan leaves out at first. */
  readonly excluded?: readonly Address[];
  readonly skipsNewRecords?: boolean;
  /** Asks whether to restore into a doubted server anyway. Without this method, the answer is no. */
  acceptServer?(server: DoubtedServer): Promise<boolean>;
}

/**
 * Throws if the checkpoint cannot be restored even with editing allowed: a profile is production, or a connection has
 * changed.
 */
export function assertRestorable(observer: Observer, checkpoint: Checkpoint): void {
  refuseProduction(observer, listPlaces(checkpoint));
  const moved = checkpoint.parts.find((part) => !hasSameServer(observer, part));
  if (!moved) return;
  throw new Failure({
    code: "changed",
    what: text(
      "The connection of {0} is gone, or has another address, route or user than at the checkpoint.",
      formatPlaces(moved.places),
    ),
    fix: text("Change the connection back, or save a new checkpoint."),
  });
}

export function assertWritable(observer: Observer, checkpoint: Checkpoint): void {
  assertRestorable(observer, checkpoint);
  for (const { places } of checkpoint.parts) requireEditable(observer, places[0]);
}

/** Compares the servers with a checkpoint, without changing them. Rejects if any connection cannot be planned. */
export async function planRestore(
  call: CheckpointCall,
  checkpoint: Checkpoint,
  { excluded = [], skipsNewRecords = false, acceptServer }: RestoreOptions = {},
): Promise<PlannedRestore> {
  assertWritable(call.observer, checkpoint);
  const choices = await call.store.findChoices(checkpoint);
  const accepted = new Set<DoubtedServer["places"]>();
  const accept = async (server: DoubtedServer) => {
    if (!accepted.has(server.places) && !(await acceptServer?.(server)))
      throw new Failure({ code: "cancelled", what: text("Nothing was restored."), why: server.why });
    accepted.add(server.places);
  };
  const parts: RestorePart[] = [];
  for (const [index, stored] of checkpoint.parts.entries()) {
    const { places } = stored;
    const saved = await openPartFile(call, getPartFile(checkpoint.folder, index));
    const identity = await identifyServer(call, places[0]);
    const why = doubtServer(stored, identity);
    if (why) await accept({ places, identity, why });
    const own = excluded.filter((place) => findCommonPlace(place, places[0]));
    parts.push({ places, saved, identity, groups: new RestoreGroups(own, choices[index]) });
  }
  const planned = await compareParts(call, checkpoint, parts, skipsNewRecords);
  // Here the identity may be that of several servers, so an answer must not be remembered for it.
  for (const { part, doubt } of planned.parts)
    if (doubt) await accept({ places: part.places, identity: undefined, why: doubt });
  return planned;
}

/** Plans again with what the servers hold now. The groups that are left out stay so. */
export function planAgain(
  call: CheckpointCall,
  { checkpoint, parts, skipsNewRecords: before }: PlannedRestore,
  skipsNewRecords = before,
): Promise<PlannedRestore> {
  assertWritable(call.observer, checkpoint);
  return compareParts(
    call,
    checkpoint,
    parts.map(({ part }) => part),
    skipsNewRecords,
  );
}

async function compareParts(
  call: CheckpointCall,
  checkpoint: Checkpoint,
  all: readonly RestorePart[],
  skipsNewRecords: boolean,
): Promise<PlannedRestore> {
  const parts: ComparedPart[] = [];
  for (const part of all) parts.push(await comparePart(call, part, { skipsNewRecords }));
  return { checkpoint, parts, skipsNewRecords };
}

function doubtServer({ places, identity: saved, mapping }: CheckpointPart, now: string | undefined): Text | undefined {
  const name = formatPlaces(places);
  if (mapping === undefined)
    return text("This checkpoint is from version 0.4.0, which did not record the identity of the server of {0}.", name);
  if (saved === undefined || now === undefined)
    return text("The server of {0} does not tell its identity, so it may not be the one that was saved.", name);
  if (saved === now) return undefined;
  return text(
    "The server of {0} has another identity than at the checkpoint. It was restarted or replaced, or a tunnel now leads to another server.",
    name,
  );
}

/** A difference with the database or connection that it is in, such as `redis db0`. */
export interface LocatedDifference extends Difference {
  readonly place: string;
  /** True if the checkpoint covers the whole connection, so the user may not expect a change in this database. */
  readonly isAnywhere: boolean;
}

export function listDifferences({ parts }: PlannedRestore): readonly LocatedDifference[] {
  const hasProfiles = new Set(parts.map(({ part }) => part.places[0].profile)).size > 1;
  return parts.flatMap(({ part, differences }) => {
    const { profile, connection } = part.places[0];
    const owner = hasProfiles ? `${profile} › ${connection}` : connection;
    const isAnywhere = part.places.some(({ path }) => path.length === 0);
    return differences.all.map((one) => ({ ...one, isAnywhere, place: `${owner} ${one.group.database}`.trimEnd() }));
  });
}

export const listSideLosses = ({ parts }: PlannedRestore): readonly SideLoss[] =>
  parts.flatMap(({ sideLosses = [] }) => sideLosses);
