import type { EditSource } from "../../../core/contract/edit";
import type { Access } from "../../../core/contract/system";
import { type EditUse, editSource } from "../../kit/edits";
import { allowDownloads, allowEdits, allowLooking, type Permit } from "../allowed";
import { startCall } from "../client/call";
import type { Client } from "../client/client";
import { identifyCluster } from "../client/identity";
import { avoidObservers } from "../client/observers";
import type { Path } from "../client/path";
import type { Transport } from "../client/transport";
import { parseTarget } from "../tree/target";
import type { HdfsEditContext, HdfsEditKind } from "./changes";
import { directoryMaking, fileMaking } from "./create";
import { deletion } from "./delete";
import { adviseOnUser } from "./denial";
import { EDITS_OF_HDFS } from "./list";
import { moving, renaming } from "./move";
import { restoring } from "./restore-deleted";
import { permissionSetting } from "./set-permission";
import { replicationSetting } from "./set-replication";
import { download } from "./transfer/download";
import { fileReplacement, fileUpload, folderUpload } from "./transfer/upload";

export const KINDS: Readonly<Record<string, HdfsEditKind>> = {
  makeDirectory: directoryMaking,
  newFile: fileMaking,
  editFile: fileReplacement,
  rename: renaming,
  move: moving,
  setPermission: permissionSetting,
  setReplication: replicationSetting,
  upload: fileUpload,
  uploadFolder: folderUpload,
  download,
  restore: restoring,
  delete: deletion,
};

export const hdfsEdits = (options: HdfsEditOptions, kinds = KINDS): EditSource =>
  editSource({
    system: "HDFS",
    access: options.access,
    edits: EDITS_OF_HDFS,
    kinds,
    identify: ({ client, call }) => identifyCluster(client, call),
    save: async (...args) => (await import("./text/save-file")).draftSave(...args),
    undo: async (...args) => (await import("./undo/draft-undo")).draftUndo(...args),
    savedEdits: () => import("./undo/saved-entries"),
    restore: () => import("../transfer/restore-files"),
    withContext: (use, signal, run) => withEditContext(options, use, signal, run),
    advise: (failure) => adviseOnUser(failure, options.client.authenticator.namesUser === true),
    forget(changed) {
      for (const address of changed) {
        const path = parseTarget(address);
        if (path) options.forget(path);
      }
    },
  });

export interface HdfsEditOptions {
  /** the session's own client, which only looks */
  readonly client: Client;
  readonly access: Access;
  readonly timeout: () => number;
  readonly transport: (permit: Permit) => Transport;
  /** discards the cached rows of a directory */
  readonly forget: (directory: Path) => void;
}

/**
 * Runs with a transport of its own. Only this transport may send changes, and only if the profile allows editing. For
 * an edit that only reads, it may read files instead.
 */
export async function withEditContext<T>(
  { client, access, timeout: timeoutNow, transport: transportFor }: HdfsEditOptions,
  { reads }: Pick<EditUse, "reads">,
  signal: AbortSignal,
  run: (context: HdfsEditContext) => Promise<T>,
): Promise<T> {
  const timeout = timeoutNow();
  const call = () => startCall(timeout, signal);
  const transport = transportFor(reads ? allowDownloads : access === "edit" ? allowEdits : allowLooking);
  try {
    const own = client.by(transport);
    return await run({ client: reads ? own : await avoidObservers(own, call()), timeout, signal, call });
  } finally {
    transport.close();
  }
}
