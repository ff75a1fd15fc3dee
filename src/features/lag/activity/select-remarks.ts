import { hasCrashed } from "../../programs/container-words";
import type { GroupLag } from "../snapshot";
import type { Remark } from "./activity";

/** Leaves out the remarks that blame a consumer's code for what a pause, a stop or a crash has done. */
export function selectRemarks(
  { programs, containers }: Pick<GroupLag, "programs" | "containers">,
  remarks: readonly Remark[],
): readonly Remark[] {
  const { note, runs = [] } = containers ?? {};
  if (note?.kind === "crashLoop" || note?.kind === "exit") return [];
  // A program that has crashed cannot leave its group, whatever it does on exit.
  const hasCrash = note?.kind !== "doubtful" && runs.some((run) => hasCrashed(run) && !run.isRemoved);
  return remarks.filter(
    ({ symptom, restsOnLeave }) =>
      !(restsOnLeave && (programs?.hasOwnLeave || hasCrash)) && !(symptom === "slow" && hasCrash),
  );
}
