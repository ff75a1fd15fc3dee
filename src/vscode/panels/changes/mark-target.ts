import { l10n, Uri } from "vscode";
import { type Address, root, SCHEME } from "../../../core/address";
import type { Observer } from "../../../observer/observer";
import { addressOfTarget, pickProfile, type Target } from "../../command-kit/command";
import { addressOfUri } from "../../uris";

/** The profile, connection or place that a command was called on; undefined if it was called from the palette. */
export function toMarkedAddress(target: Target | Uri | undefined): Address | undefined {
  if (!(target instanceof Uri))
    return target?.type === "profile" ? root(target.profile.id, "") : addressOfTarget(target);
  const isProfile = target.scheme === SCHEME && target.authority && /^\/?$/.test(target.path);
  return isProfile ? root(target.authority.toLowerCase(), "") : addressOfUri(target);
}

/** Asks only if there are several profiles. */
export const pickMarkedProfile = (observer: Observer): Promise<Address | undefined> =>
  pickProfile(() => observer.connections(), {
    title: l10n.t("Mark Current State"),
    none: l10n.t("No profile has a connection to mark."),
  });
