import type { Address } from "../../core/address";
import { pause } from "../../core/deadline";
import type { RunShapes } from "../../features/changes/baseline/run-shapes";
import type { Observer } from "../observer";
import { listMarkedPlaces } from "./marked-places";
import { takeMark } from "./take-mark";

/**
 * Marks an address at the end of a run. The returned function waits until `ms` have passed since, and tells what workers
 * and timers have written meanwhile. A short run sees such writes only by chance.
 */
export async function watchBackground(
  observer: Observer,
  address: Address,
  { ms, allowTrace }: { readonly ms: number; readonly allowTrace?: boolean },
  signal: AbortSignal,
): Promise<() => Promise<RunShapes | undefined>> {
  const options = { allowTrace: (place: Address) => observer.decideTrace(place, allowTrace) };
  const mark = await takeMark(observer, listMarkedPlaces(observer, address), options, signal);
  return async () => {
    await pause(Math.max(0, mark.takenAt + ms - Date.now()), signal);
    return (await mark.compare({ isBackground: true, shapes: {} }, signal)).shapes;
  };
}
