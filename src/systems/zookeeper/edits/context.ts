import { type Address, child, toParentAddress } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { type EditKind, invalid } from "../../kit/edits";
import type { Client } from "../client/client";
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
 * Somebody was faster. The versions that the server compares do not tell it where a znode was deleted and created again,
 * since they begin at 0 again: `Stat.created` does.
 */
export const changedMeanwhile = (path: ZnodePath): Failure =>
  new Failure({
    code: "changed",
    what: text("{0} has changed in the meantime.", shownZnode(path)),
    fix: text("Refresh, review the change, and try again."),
  });

/** The row above, whose children must be loaded again. */
export const above = (address: Address): Address => toParentAddress(address) ?? address;
