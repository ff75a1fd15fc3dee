import { type Address, child, toParentAddress } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { type EditKind, invalid } from "../../kit/edits";
import type { Client } from "../client/client";
import type { Stat } from "../client/requests";
import { requireTarget, type ZnodePath } from "../tree/target";

export interface ZnodeEditContext {
  readonly client: Client;
  readonly signal: AbortSignal;
}

export type ZnodeEditKind = EditKind<ZnodeEditContext>;

export interface Target {
  readonly address: Address;
  readonly path: ZnodePath;
}

export function selectedZnode([address, other]: readonly Address[]): Target {
  if (!address || other) throw invalid(text("Choose one znode."));
  return { address: child(address), path: requireTarget(address) };
}

/** A path for a sentence. */
export const shownZnode = (path: ZnodePath): string => clip(shown(path), 300);

/**
 * The versions that the server compares begin at 0 again if a znode is deleted and created again, which the zxid shows.
 * The time shows another ensemble, which has no identity, and where the same program has used the same zxids.
 */
export const isSameZnode = (one: Stat, other: Stat): boolean =>
  one.created === other.created && one.createdAt === other.createdAt;

/** Somebody was faster. */
export const changedMeanwhile = (path: ZnodePath): Failure =>
  new Failure({
    code: "changed",
    what: text("{0} has changed in the meantime.", shownZnode(path)),
    fix: text("Refresh, review the change, and try again."),
  });

/** The row above, whose children must be loaded again. */
export const above = (address: Address): Address => toParentAddress(address) ?? address;
