// How the front ends lay out what the container engine knows of a group. Judging never imports this folder.
import type { LagCause } from "../lag-cause";
import type { ContainerNote } from "../programs/container-facts";
import type { GroupLag } from "../snapshot";

type WithContainers = Pick<GroupLag, "containers">;

/** The note that is shown before the verdict. */
export const getLeadingNote = ({ containers }: WithContainers): ContainerNote | undefined =>
  containers?.note?.cause && containers.note;

export const isCrashLoop = ({ containers }: WithContainers): boolean => containers?.note?.kind === "crashLoop";

/** The cause that is shown beside the leading note, since the server's data proves it. */
export const getServerCause = ({ cause, containers }: GroupLag): LagCause | undefined =>
  cause === containers?.note?.cause ? undefined : cause;
