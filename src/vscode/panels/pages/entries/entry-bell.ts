import { type Address, formatAddress } from "../../../../core/address";
import type { SearchFilter } from "../../../../core/contract/search";
import { asFailure } from "../../../../core/failure";
import { matcher } from "../../../../core/names/matcher";
import type { Decoded } from "../../../../core/values/decoded";
import { decodedLine } from "../../../../core/values/decoded-json";
import type { EntryQuery } from "../../../../features/entries/entry-list";
import { compileFilter } from "../../../../features/search/filter";
import type { Observer } from "../../../../observer/observer";
import { nameMatch } from "../../../../observer/search/follow/name-match";
import { findNextMatch } from "../../../../observer/search/follow/next-match";
import { type MatchWait, type MatchWaits, reportMatch } from "../../frame/match-waits";

interface BellParts {
  readonly observer: Observer;
  readonly waits: MatchWaits;
  describe(key: Address): Pick<MatchWait, "subject" | "command">;
  showPage(key: Address): void;
  changed(): void;
  report(error: unknown): void;
}

/** “Notify on Match” for collections. A wait outlasts its page, which the next click in the tree replaces. */
export class EntryBells {
  private readonly running = new Map<string, AbortController>();

  constructor(private readonly parts: BellParts) {}

  isOn(key: Address): boolean {
    return this.running.has(formatAddress(key));
  }

  /** Waits for an entry that is added or changed and meets the query, or stops waiting. */
  toggle(key: Address, query: EntryQuery): void {
    const running = this.running.get(formatAddress(key));
    if (running) running.abort();
    else void this.wait(key, query).catch(this.parts.report);
  }

  dispose(): void {
    for (const stop of this.running.values()) stop.abort();
  }

  private async wait(key: Address, query: EntryQuery): Promise<void> {
    const { observer, waits, describe, showPage, changed } = this.parts;
    // The page has read this key already, and the user asks to go on reading it.
    const request = { filter: compileEntryFilter(query), allowTrace: true };
    const wait = { address: key, condition: query.find ?? "", ...describe(key) };
    const stop = new AbortController();
    this.running.set(formatAddress(key), stop);
    const end = waits.add(wait);
    changed();
    // A read would undo “Disconnect”.
    const isConnected = () => {
      const connection = observer.connection(key);
      return connection !== undefined && observer.state(connection).state !== "closed";
    };
    const outcome = await findNextMatch(observer, key, request, stop.signal, isConnected).then(
      (hit) => hit && nameMatch(hit),
      asFailure,
    );
    this.running.delete(formatAddress(key));
    end();
    changed();
    if (outcome !== undefined && !stop.signal.aborted && (await reportMatch(wait, outcome))) showPage(key);
  }
}

/** Selects the entries that the page's box would show. */
function compileEntryFilter({ find, condition, inValues }: EntryQuery): SearchFilter {
  if (!find || condition) return compileFilter({ expression: find, ...condition });
  const matches = matcher(find);
  const toText = (value: Decoded) => (typeof value === "string" ? value : decodedLine(value));
  return {
    async matches(item) {
      const field = item.facts.get("field");
      const parts = field === undefined ? [] : [field];
      if (field === undefined || inValues) parts.push(item.text("value") ?? (await item.decoded("value")));
      return parts.map(toText).find(matches);
    },
  };
}
