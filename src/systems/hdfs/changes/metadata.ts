import type { ItemState } from "../../../core/contract/changes";
import { size, type Text, text } from "../../../core/text";
import { decodeMetadata, encodeMetadata, joinDifferences } from "../../kit/metadata-value";
import { type FileStatus, permissionText } from "../client/path";

/** What is compared of a file, directory or link. A directory has only the fields that its entries do not change. */
interface Metadata {
  readonly length?: number;
  readonly modified?: string;
  readonly permission?: string;
  readonly owner?: string;
  readonly group?: string;
  readonly hasAcl?: true;
  readonly replication?: number;
  /** An overwritten file gets a new ID, also if its length stays the same. */
  readonly fileId?: string;
  readonly target?: string;
}

export function toItemState(status: FileStatus): ItemState {
  const { type, length, modified, permission, owner, group, hasAcl, replication, fileId, target } = status;
  const access: Metadata = {
    permission: permission === undefined ? undefined : permissionText(permission),
    owner,
    group,
    hasAcl: hasAcl || undefined,
  };
  if (type === "directory") return { type, value: encodeMetadata(access) };
  const metadata: Metadata = {
    length: length === undefined ? undefined : Number(length),
    // Unlike `toISOString`, this does not throw for a time that is out of range.
    modified: modified === undefined ? undefined : (new Date(modified).toJSON() ?? `${modified}`),
    ...access,
    replication,
    fileId: fileId?.toString(),
    target,
  };
  return { type, value: encodeMetadata(metadata), size: metadata.length };
}

export function describeChange(before: ItemState | undefined, after: ItemState | undefined): Text | undefined {
  const [old, now] = [decodeMetadata<Metadata>(before), decodeMetadata<Metadata>(after)];
  if (!old || !now || before?.type !== after?.type) return undefined;
  const [oldOwner, owner] = [formatOwner(old), formatOwner(now)];
  return joinDifferences([
    describeContent(old, now),
    old.permission !== now.permission &&
      text("Permission changed from {0} to {1}", old.permission ?? "?", now.permission ?? "?"),
    oldOwner !== owner && text("Owner changed from {0} to {1}", oldOwner, owner),
    old.hasAcl !== now.hasAcl && (now.hasAcl ? text("ACL added") : text("ACL removed")),
    old.replication !== now.replication &&
      text("Replication changed from {0} to {1}", old.replication ?? "?", now.replication ?? "?"),
  ]);
}

export function isSameFile(before: ItemState, after: ItemState): boolean {
  const id = decodeMetadata<Metadata>(before)?.fileId;
  return id !== undefined && id === decodeMetadata<Metadata>(after)?.fileId;
}

const formatOwner = ({ owner = "?", group = "?" }: Metadata): string => `${owner}:${group}`;

function describeContent(old: Metadata, now: Metadata): Text | undefined {
  const growth = (now.length ?? 0) - (old.length ?? 0);
  if (old.fileId !== now.fileId)
    return growth < 0 ? text("Replaced, and shrank by {0}", size(-growth)) : text("Replaced");
  if (growth > 0) return text("Grew by {0}", size(growth));
  if (growth < 0) return text("Shrank by {0}", size(-growth));
  return old.modified === now.modified ? undefined : text("Modification time changed");
}
