import type { Address } from "../../core/address";
import { text } from "../../core/text";
import type { Mark, MarkOptions } from "../../features/changes/mark";
import { markPlaces } from "../../features/changes/mark-places";
import { allowTraceTo } from "../../systems/kit/search/trace";
import type { Observer } from "../observer";
import { getChangesHost } from "./changes-host";

const SET_ALLOW_TRACE = allowTraceTo(text("compare values"));

/** Marks places through the sessions of an observer. `markPlaces` says how it fails. */
export function takeMark(
  observer: Observer,
  places: readonly Address[],
  options: MarkOptions,
  signal: AbortSignal,
): Promise<Mark> {
  const { traceFix = SET_ALLOW_TRACE } = options;
  return markPlaces(getChangesHost(observer), places, { ...options, traceFix }, signal);
}
