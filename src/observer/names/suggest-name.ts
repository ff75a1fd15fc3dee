import { type Address, segmentText } from "../../core/address";
import { shown } from "../../core/bytes";
import { hasCode, orUnknown } from "../../core/failure";
import { findNearestName } from "../../core/names/nearest-name";
import { type Text, text } from "../../core/text";
import type { Observer } from "../observer";
import { findKey } from "../search/scope";

/** Only one page of a level is compared. */
const MAX_NAMES = 2_000;

/** "Did you mean …?" for the name that was probably meant; undefined if there is none. */
export function suggestNearest(wanted: string, names: readonly string[]): Text | undefined {
  const nearest = names.includes(wanted) ? undefined : findNearestName(wanted, names);
  return nearest === undefined ? undefined : text("Did you mean “{0}”?", shown(nearest));
}

/** The suggestion for a consumer group of the connection at an address. */
export async function suggestGroup(
  observer: Observer,
  address: Address,
  group: string,
  signal: AbortSignal,
): Promise<Text | undefined> {
  const { lag } = await observer.monitors();
  const own = await lag.groupAddress(address, group, signal).catch(orUnknown);
  return own && suggestName(observer, own, signal);
}

/**
 * The suggestion for the first name in an address that does not exist. It reads names, and never rows or records.
 * @param mayScan true: also for a prefix of keys. Later listings answer from that scan, and would lack what is written since.
 */
export async function suggestName(
  observer: Observer,
  address: Address,
  signal: AbortSignal,
  mayScan = false,
): Promise<Text | undefined> {
  const { path, profile, connection } = address;
  if (!observer.connection(address)) {
    const names = observer.profiles.byId(profile)?.connections.map(({ name }) => name);
    return names
      ? suggestNearest(connection, names)
      : suggestNearest(
          profile,
          observer.profiles.all.map(({ id }) => id),
        );
  }
  const isPrefix = path.at(-1) === "";
  if (!(isPrefix && mayScan) && findKey(observer, address)) return undefined;
  const { keyDepth = path.length, plainKinds } = observer.disclosure(address) ?? {};
  for (let depth = Math.min(keyDepth, path.length - Number(isPrefix)) - 1; depth >= 0; depth--) {
    const wanted = segmentText(path[depth] ?? "") ?? "";
    // A number is a partition, an offset or a database, of which no other one is nearly right.
    if (/^\d*$/.test(wanted)) continue;
    const parent = { ...address, path: path.slice(0, depth), part: undefined };
    const page = await observer
      .children(parent, { limit: MAX_NAMES, brief: true }, signal)
      .catch((error: unknown) => orUnknown(error) ?? (hasCode(error, "notFound") ? undefined : { nodes: [] }));
    if (!page) continue;
    const names = page.nodes.flatMap((node) =>
      plainKinds?.includes(node.kind) === false ? [] : (segmentText(node.address.path[depth] ?? "") ?? []),
    );
    return suggestNearest(wanted, names);
  }
  return undefined;
}
