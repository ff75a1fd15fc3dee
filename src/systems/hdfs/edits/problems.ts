import { cancelled } from "../../../core/deadline";
import { errorMessage, Failure, type FailureParts, isFailure, isOutcomeUnknown } from "../../../core/failure";
import { joinSentences, size, type Text, text, verbatim } from "../../../core/text";
import { SEE_CURRENT_STATE } from "../../../core/wording/advice";
import { type Path, showPath, splitPath } from "../client/path";
import { type RemoteException, remoteException } from "../client/remote";
import { explainDenial } from "./denial";

/** Explains the failure of a change. */
export function changeFailure(error: unknown, path: Path): Failure {
  const failure = explainChange(error, path);
  if (!isOutcomeUnknown(failure) && !isGatewayError(failure)) return failure;
  const fix = text("Refresh to see whether {0} was changed: no response was received.", showPath(path));
  return new Failure({ ...failure, fix, unconfirmed: true, cause: failure });
}

/** A gateway that lost its own connection (502 to 504, or a Java network exception) may have passed the change on. */
function isGatewayError(failure: Failure): boolean {
  const remote = remoteException(failure);
  if (!remote) return failure.code === "unavailable";
  return (
    /^(EOF|Socket|SocketTimeout)Exception$/.test(remote.exception) ||
    remote.message.includes("Failed on local exception")
  );
}

/** Explains an exception of HDFS for a change of `path`; returns other failures unchanged. */
export function explainChange(error: unknown, path: Path): Failure {
  const failure = asFailure(error, path);
  const remote = remoteException(failure);
  const meaning = remote && explainException(remote, showPath(path));
  if (meaning) return new Failure({ why: failure.why, ...meaning, cause: remote });
  if (!remote || failure.code !== "unknown") return failure;
  return new Failure({ ...failure, what: text("{0} could not be changed.", showPath(path)), cause: remote });
}

export const asFailure = (error: unknown, path: Path): Failure => (isFailure(error) ? error : unexpected(error, path));

function explainException({ exception, message }: RemoteException, path: string): FailureParts | undefined {
  if (/could only be (written|replicated) to 0|No space left|DiskOutOfSpace/i.test(message)) {
    return {
      code: "unavailable",
      what: text("No DataNode can store {0}.", path),
      fix: text("Check the free space and the health of the DataNodes: “hdfs dfsadmin -report” shows them."),
    };
  }
  switch (exception) {
    case "AccessControlException":
      return explainDenial(message, path);
    case "FileAlreadyExistsException":
    case "AlreadyBeingCreatedException":
      return {
        code: "changed",
        what: text("{0} already exists.", path),
        fix: text("Refresh to see it. Choose another name or location, or move it first."),
      };
    case "NSQuotaExceededException":
    case "DSQuotaExceededException":
    case "QuotaByStorageTypeExceededException":
    case "QuotaExceededException":
      return {
        code: "denied",
        what: text("{0} would exceed the quota.", path),
        fix: adviseOnQuota(message),
      };
    case "PathComponentTooLongException":
    case "MaxDirectoryItemsExceededException":
      return {
        code: "invalid",
        what: text("HDFS refused {0}: it exceeds a limit.", path),
        fix: text("Choose a shorter name, or another directory."),
      };
    case "ParentNotDirectoryException":
      return {
        code: "invalid",
        what: text("A part of the path {0} is not a directory.", path),
        fix: SEE_CURRENT_STATE,
      };
    case "InvalidPathException":
      return {
        code: "invalid",
        what: text("HDFS does not allow the name {0}.", path),
        fix: text("Choose another name."),
      };
    case "SafeModeException":
      return {
        code: "unavailable",
        what: text("{0} was not changed: HDFS is in safe mode.", path),
        fix: text("Wait until it has left safe mode; “hdfs dfsadmin -safemode get” shows the state."),
      };
    case "SnapshotAccessControlException":
      return {
        code: "denied",
        what: text("{0} is in a snapshot, which cannot be changed.", path),
        fix: text("Change the directory itself, outside of “.snapshot”."),
      };
    case "SnapshotException":
      return {
        code: "denied",
        what: text("{0} cannot be changed while a snapshot contains it.", path),
        fix: text("Delete its snapshots first: “hdfs lsSnapshottableDir” and “hdfs dfs -ls …/.snapshot” show them."),
      };
    default:
      return undefined;
  }
}

export const RESERVES_BLOCK: Text = text(
  "While a file is written, HDFS counts a whole block for each replica, however small the file is.",
);

const SPACE_EXCEEDED = /DiskSpace quota of (\/.*) is exceeded: quota = (\d+) B.{0,30} consumed = (\d+) B/;

function adviseOnQuota(message: string): Text {
  const [, directory, limit, needed] = SPACE_EXCEEDED.exec(message) ?? [];
  if (!directory || !limit || !needed)
    return text("Delete files in that directory, or ask the administrator for a larger quota.");
  return joinSentences(
    RESERVES_BLOCK,
    text(
      "Ask the administrator to raise the space quota of {0} by at least {1}. Deleting files helps only if it frees that much.",
      showPath(splitPath(directory)),
      size(BigInt(needed) - BigInt(limit)),
    ),
  );
}

function unexpected(error: unknown, path: Path): Failure {
  if (error instanceof Error && error.name === "AbortError") return cancelled(verbatim(showPath(path)));
  const why = verbatim(errorMessage(error));
  return new Failure({ code: "unknown", what: text("{0} could not be changed.", showPath(path)), why, cause: error });
}
