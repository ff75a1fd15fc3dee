import { randomUUID } from "node:crypto";
import type { Address } from "../../../core/address";
import { inSlices, throwIfAborted } from "../../../core/deadline";
import { errorMessage } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Change } from "../change";
import type { CheckedPlace } from "../checks/checked-place";
import { isChange, repeatsFinding } from "../finding";
import type { ChangesHost } from "../host";
import type { CheckedReport, PreviousFinding } from "../judge";
import { toSiblingKey } from "../rules/evidence";
import {
  type FindingPlace,
  getOpenFindings,
  MAX_FINDINGS,
  type OpenFinding,
  type OpenFindings,
  toFingerprint,
} from "./open-findings";
import { type EarlierFinding, recheckFindings, toItemId } from "./recheck";

/** The items that the findings of one place share. */
const MAX_ITEMS = 10_000;
/** A finding is dropped after this many runs in a row that could not check it. */
const MAX_MISSED_RUNS = 3;

/** Connects a mark with the runs before and after it. */
export class RunHistory {
  private readonly store: OpenFindings;
  /** With what was open at the mark, so that a second comparison does not take the first for an earlier run. */
  private readonly places: readonly (FindingPlace & { readonly earlier: readonly EarlierFinding[] })[];

  constructor(
    private readonly host: ChangesHost,
    addresses: readonly Address[],
  ) {
    this.store = getOpenFindings(host);
    const places = addresses.map((address) => this.store.locate(address));
    const lists = this.store.list(places);
    this.places = places.map((place, at) => ({
      ...place,
      earlier: (lists[at] ?? []).map((open) => ({ open, finding: this.store.restore(open, place.address) })),
    }));
  }

  /**
   * Checks the earlier findings again, and stores all that are not gone with the new ones.
   * @param compared in the order of the constructor
   */
  async update(
    compared: readonly CheckedPlace[],
    signal: AbortSignal,
  ): Promise<Pick<CheckedReport, "rechecked" | "storeProblem">> {
    const rechecked: PreviousFinding[] = [];
    let kept: OpenFinding[] = [];
    for (const [at, place] of this.places.entries()) {
      const checked = compared[at] as CheckedPlace;
      const results = await recheckFindings(this.host, checked, place.earlier, signal);
      const found = await inSlices(this.record(checked, place), signal);
      kept = kept.concat(found.map((open) => addEarlierItems(open, place.earlier)));
      for (const { open, previous } of results) {
        rechecked.push(previous);
        if (previous.status === "gone" || previous.isRepeated) continue;
        if (previous.status === "stillThere") kept.push({ ...open, seenAt: Date.now(), missedRuns: 0 });
        else if (open.missedRuns + 1 < MAX_MISSED_RUNS) kept.push({ ...open, missedRuns: open.missedRuns + 1 });
      }
    }
    throwIfAborted(signal);
    try {
      await this.store.replace(this.places, kept);
      return { rechecked };
    } catch (error) {
      return {
        rechecked,
        storeProblem: text("The findings could not be stored for the next run: {0}", errorMessage(error)),
      };
    }
  }

  private *record(checked: CheckedPlace, place: FindingPlace): Generator<void, readonly OpenFinding[]> {
    const found = checked.list("findings").slice(0, MAX_FINDINGS);
    const max = Math.ceil(MAX_ITEMS / found.length);
    const wanted = new Set(
      found.flatMap(({ items }) =>
        items.slice(0, max).flatMap((item) => (isChange(item) ? [] : toItemId(item.address))),
      ),
    );
    const byId = new Map<string, Change>();
    for (const [at, change] of wanted.size ? checked.changes.entries() : []) {
      if (at % 1_000 === 0) yield;
      const id = toItemId(change.address);
      if (wanted.has(id)) byId.set(id, change);
    }
    return found.map(({ rule, subject, searchText, symptom, items, text: sentence }) => {
      const id = randomUUID();
      this.store.sentences.set(id, sentence);
      const own = items
        .slice(0, max)
        .map((item) => ({ path: item.address.path, change: isChange(item) ? item : byId.get(toItemId(item.address)) }));
      return {
        ...{ id, server: place.server, location: place.address.path, rule, subject, searchText, symptom },
        items: own.map(({ path, change }) => [path, toFingerprint(change?.after)]),
        hasMoreItems: items.length > max,
        siblings: [...new Set(own.flatMap(({ change }) => (change ? toSiblingKey(change.name) : [])))],
        seenAt: Date.now(),
        missedRuns: 0,
      };
    });
  }
}

/** A repeated finding is gone only when the items of all its runs are in order. */
function addEarlierItems(open: OpenFinding, earlier: readonly EarlierFinding[]): OpenFinding {
  const old = earlier.find(({ finding }) => repeatsFinding(open, finding))?.open;
  if (!old) return open;
  const known = new Set(open.items.map(([path]) => toItemId({ path })));
  const items = [...open.items, ...old.items.filter(([path]) => !known.has(toItemId({ path })))];
  const hasMoreItems = open.hasMoreItems || old.hasMoreItems || items.length > MAX_ITEMS;
  return { ...open, items: items.slice(0, MAX_ITEMS), hasMoreItems };
}
