// A container that exits while it holds a lock neither renews nor releases it.
import {
  type ContainerRun,
  listNeighbors,
  MAX_WORK_MS,
  type Program,
  type ProgramMatch,
  TOLERANCE_MS,
} from "../../../core/contract/programs";
import { joinSentences, type Text, text } from "../../../core/text";
import { describeTimedExit, hasCrashed } from "../../programs/container-words";

/** The exit of a container during the present hold of a lock. */
export interface HolderExit {
  readonly text: Text;
  readonly run: ContainerRun;
  /** False if the holder is unknown. */
  readonly isCertain: boolean;
}

/** @param hold Its `from` may be later than the true start. */
export function findHolderExit(
  { match, from }: { readonly match?: ProgramMatch; readonly from: number },
  programs: readonly Program[],
): HolderExit | undefined {
  const holder = match?.program.container;
  if (holder?.to !== undefined)
    return {
      text: joinSentences(describeTimedExit(holder), text("It has not released this lock.")),
      run: holder,
      isCertain: true,
    };
  if (match && !holder) return undefined;
  // The start of a hold is known only to the second, so it may be that of the holder's previous run.
  const mayBeHolder = ({ id }: ContainerRun) => !holder || id === holder.id;
  // A crash of an unknown client is mentioned only if it came soon after the hold had begun.
  const isDuring = ({ to = Infinity }: ContainerRun) => from - TOLERANCE_MS <= to && to <= from + MAX_WORK_MS;
  const run = listNeighbors(programs).find(
    (one) => hasCrashed(one) && mayBeHolder(one) && one.from <= from && one !== holder && isDuring(one),
  );
  const doubt = text("It is not known whether it held this lock.");
  return run && { text: joinSentences(describeTimedExit(run), doubt), run, isCertain: false };
}

/** The runs whose exits and pauses may concern a lock: those of its clients' services, and of its server. */
export function selectRelatedRuns(
  clients: readonly (ContainerRun | undefined)[],
  programs: readonly Program[],
): readonly ContainerRun[] {
  const services = new Set(clients.map((run) => run?.service.key));
  return programs.flatMap(({ container, isServer }) =>
    container && (isServer || services.has(container.service.key)) ? container : [],
  );
}
