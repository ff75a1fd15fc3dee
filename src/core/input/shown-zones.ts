// The time zones in which the user reads times. A process has one user, whose window may be on another machine.
import { type Text, text } from "../text";
import { parseMoment } from "./moment";

/** What the editor has told. Its `zone` is undefined until a remote window has reported it. */
let told: { readonly zone: string | undefined } | undefined;
let machineZone: string | undefined;
const pagesInUtc = new Set<object>();

/** Two zones that agree on no time without an offset. */
const ANY_ZONES = ["Etc/GMT+12", "Etc/GMT-14"];

/** The zone of the window, or without a window that of the process. Undefined if it is not known yet. */
export function getUserZone(): string | undefined {
  if (told) return told.zone;
  machineZone ??= Intl.DateTimeFormat().resolvedOptions().timeZone;
  return machineZone;
}

export function setUserZone(zone: string | undefined): void {
  told = { zone };
}

/** Notes whether a page shows its times in UTC, so that a time which is copied from it is not taken as local. */
export function notePageInUtc(page: object, isInUtc: boolean): void {
  if (isInUtc) pagesInUtc.add(page);
  else pagesInUtc.delete(page);
}

/** Returns why the zone of a typed time would be a guess, as a whole sentence. Undefined if it is none, or the input is no time. */
export function findZoneDoubt(typed: string, now: number): Text | undefined {
  const userZone = getUserZone();
  const zones = userZone === undefined ? ANY_ZONES : [userZone, ...(pagesInUtc.size ? ["UTC"] : [])];
  const instants = zones.map((zone) => parseMoment(typed, zone, now)).filter((one) => typeof one === "number");
  if (new Set(instants).size < 2) return undefined;
  return userZone === undefined
    ? text(
        "“{0}” has no time zone, and this window's is not known yet. Add one, such as Z or +09:00, or first open any page.",
        typed,
      )
    : text(
        "“{0}” may be in {1}, or in UTC as an open page shows it. Add a zone, such as Z or +09:00.",
        typed,
        userZone,
      );
}

/** Says in which zone an edit takes a time without an offset. */
export function describeUserZone(): Text {
  const zone = getUserZone();
  return zone === undefined ? text("Add its zone, such as Z or +09:00.") : text("The time zone defaults to {0}.", zone);
}
