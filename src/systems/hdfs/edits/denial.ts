// Says who was denied what in an edit, and what helps. The patterns match the messages of Hadoop's FSPermissionChecker.

import { shown } from "../../../core/bytes";
import { Failure, type FailureParts, isFailure } from "../../../core/failure";
import { joinSentences, type Text, text } from "../../../core/text";
import { showPath, splitPath } from "../client/path";
import { remoteException } from "../client/remote";

const BY_MODE = /user=([^,]+), access=(\w+), inode="(\/.*?)":([^:]+):[^:]*:[-d]/s;
const BY_STICKY_BIT = /by sticky bit: user=([^,]+), path="(\/.*?)":([^:]+):/s;
const NOT_OWNER = /user=(\S+) is not the owner of inode=/;

/**
 * Explains the AccessControlException of a change. Another authorizer, such as Ranger, has other messages, which remain
 * the cause.
 */
export function explainDenial(message: string, path: string): FailureParts {
  const what = describeDenial(message, path);
  const fix = text("Ask its owner for permission, or connect as another user.");
  return {
    code: "denied",
    fix,
    ...(what ? { what, why: undefined } : { what: text("Permission denied to change {0}.", path) }),
  };
}

function describeDenial(message: string, path: string): Text | undefined {
  const [, user, access = "", inode = "", owner = ""] = BY_MODE.exec(message) ?? [];
  if (user) {
    const names = [shown(user), showPath(splitPath(inode)), shown(owner)];
    if (user === owner) return text("{0} owns {1}, but its permission does not allow this.", ...names);
    return /WRITE|ALL/.test(access)
      ? text("{0} may not write to {1}, which {2} owns.", ...names)
      : text("{0} may not open {1}, which {2} owns.", ...names);
  }
  const [, remover, entry = "", holder = ""] = BY_STICKY_BIT.exec(message) ?? [];
  if (remover)
    return text(
      "{0} may not remove {1}, which {2} owns, from a sticky directory.",
      shown(remover),
      showPath(splitPath(entry)),
      shown(holder),
    );
  const [, stranger] = NOT_OWNER.exec(message) ?? [];
  return stranger ? text("{0} may not change {1}: only its owner may.", shown(stranger), path) : undefined;
}

/**
 * Marks a denial with the field to correct, unless a ticket or a token decides who the user is. A quota or a snapshot
 * denies a change to every user, so those failures stay as they are.
 */
export function adviseOnUser(failure: Failure, namesUser: boolean): Failure {
  if (failure.unconfirmed || !(failure.field === "user" || isCausedByPermission(failure))) return failure;
  if (namesUser) return new Failure({ ...failure, field: "user", cause: failure.cause });
  const login = text("Your Kerberos ticket or token decides the user.");
  return new Failure({
    ...failure,
    field: undefined,
    fix: failure.fix ? joinSentences(failure.fix, login) : login,
    cause: failure.cause,
  });
}

function isCausedByPermission(error: unknown): boolean {
  const remote = remoteException(error);
  // HDFS throws the same exception for a path below a file.
  if (remote) return remote.exception === "AccessControlException" && !remote.message.includes("is not a directory");
  return isFailure(error) && isCausedByPermission(error.cause);
}
