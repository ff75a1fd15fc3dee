import { Failure, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Call } from "./call";
import type { Client } from "./client";
import { type Json, member, type Path, showPath, splitPath } from "./path";
import { remoteException } from "./remote";

/** `Permission denied: user=ada, access=READ_EXECUTE, inode="/data/payroll":finance:finance:drwx------` */
const REFUSED_INODE = /\binode="(\/.*?)"(?::|$)/ms;

/** The NameNode refuses a whole summary if one directory below is closed, so the failure names that directory. */
export async function contentSummary(client: Client, path: Path, call: Call): Promise<Json | undefined> {
  try {
    return member(await client.json("GETCONTENTSUMMARY", path, {}, call), "ContentSummary");
  } catch (error) {
    const remote = remoteException(error);
    if (!isFailure(error) || remote?.exception !== "AccessControlException") throw error;
    const [, closed] = REFUSED_INODE.exec(remote.message) ?? [];
    const what =
      closed === undefined
        ? text("Permission denied to read {0} or a directory below it.", showPath(path))
        : text("Permission denied to read {0}.", showPath(splitPath(closed)));
    throw new Failure({ code: "denied", what, why: error.why, fix: error.fix, cause: remote });
  }
}
