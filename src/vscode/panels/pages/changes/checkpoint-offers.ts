// Where a checkpoint can exist, so that the editor offers one only there. Nothing here asks a server.
import type { Address } from "../../../../core/address";
import type { Connection } from "../../../../core/contract/system";
import { type Text, text } from "../../../../core/text";
import type { Observer } from "../../../../observer/observer";
import { findSystem } from "../../../../systems/index";

export const hasCheckpoints = ({ system }: Pick<Connection, "system">): boolean =>
  findSystem(system)?.hasCheckpoints === true;

/** Whether a checkpoint of these places would have at least one of them. One production profile prevents it. */
export const canSaveCheckpoint = (observer: Observer, places: readonly Address[]): boolean =>
  places.some((place) => hasCheckpoints(observer.connection(place) ?? { system: "" })) &&
  !places.some(({ profile }) => observer.profiles.byId(profile)?.production);

/** The sentence that promises a checkpoint of these connections; undefined if none of them can have one. */
export function promiseCheckpoint(connections: readonly Pick<Connection, "system">[]): Text | undefined {
  if (!connections.some(hasCheckpoints)) return undefined;
  const lacking = connections.filter((one) => !hasCheckpoints(one)).flatMap(({ system }) => findSystem(system) ?? []);
  return lacking.length
    ? text(
        "It also saves a checkpoint for “Restore and Run Again”, but cannot restore {0}.",
        [...new Set(lacking)].map(({ title }) => title).join(", "),
      )
    : text("It also saves a checkpoint for “Restore and Run Again”.");
}
