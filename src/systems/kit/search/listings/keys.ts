import { child } from "../../../../core/address";
import type { SearchRequest } from "../../../../core/contract/search";
import { gap, pendingGap } from "../../../../core/coverage";
import { size, text } from "../../../../core/text";
import { UNDECODED } from "../../decoded-value";
import { ByteList } from "../../names/byte-list";
import { keyValue } from "../../names/name-address";
import { type KeyPage, MIN_LONG_NAME_BYTES } from "../../names/name-tree";
import { ContentSearch } from "../content-search";
import { findFieldPrefilter } from "../field-prefilter";
import { matchName, NO_CONTENT, namedItem } from "../items";
import { copyItem, ListedKey } from "../listed-key";
import { findPlainJson, namesWithout, valuesWithout } from "../prefilter";
import { type KeySource, type ListedValues, SHORT_VALUE_BYTES } from "../walk-options";
import {
  isAtStart,
  type ListedPage,
  type Listing,
  type ListingRequest,
  PAGE_ROWS,
  UNREAD,
  type WalkPass,
} from "./listing";

/** The size that is assumed for a value which is too long to be read in bulk. */
const LONG_VALUE_BYTES = 128 * 1024;

export const LONG_NAMES = gap(
  text("Names of {0} or more are truncated, and their keys cannot be opened here.", size(MIN_LONG_NAME_BYTES)),
);

interface ListedKeys extends KeyPage, Pick<KeySource, "unreadable">, Partial<ListedValues> {}

/** Lists keys and their short values in bulk, without a row for each. See `WalkOptions.keys`. */
export class KeysListing implements Listing {
  constructor(private readonly pass: WalkPass) {}

  async list({ folder, search }: ListingRequest, signal: AbortSignal): Promise<ListedPage | undefined> {
    const { plan, reads } = this.pass;
    const { address, cursor } = folder;
    const source = plan.options.keys?.(address);
    if (!source) return undefined;
    // The tree's names may be minutes old.
    const current = isAtStart(folder) && reads === "names";
    const all = await source.tree.keys(address, { cursor, limit: PAGE_ROWS, current }, signal);
    const { keys: selects, screen } = search;
    const selected = selects && all.names.toArray().filter((name) => selects(screen?.maskKey(name) ?? name));
    const keys = selected ? { ...all, names: ByteList.of(selected) } : all;
    const page = { nodes: [], coverage: keys.coverage, next: keys.next };
    if (pendingGap(page.coverage)) return page;
    if (reads === "names") return { ...page, take: (request, inner) => this.takeNames(keys, request, inner) };
    const values = plan.isNamesOnly ? undefined : await source.values?.(keys.names, signal);
    return {
      ...page,
      readsAhead: values !== undefined,
      take: (request) => this.takeValues({ ...keys, ...values, unreadable: source.unreadable }, request),
    };
  }

  private takeNames({ top, names }: KeyPage, { filter }: SearchRequest, signal: AbortSignal): void {
    const { tally, hits } = this.pass;
    const lacksLiteral = namesWithout(names, filter.literal);
    tally.addNames(names.length);
    for (let at = 0; at < names.length; at++) {
      const found = !filter.matchesName || lacksLiteral(at) ? undefined : matchName(filter, names.at(at));
      if (found !== undefined) {
        const name = new Uint8Array(names.at(at));
        tally.addMatchByName();
        hits.push({ address: child(top, name), found, item: namedItem(name, NO_CONTENT, signal) });
      } else if (names.size(at) < MIN_LONG_NAME_BYTES) tally.addReadable(1);
      else tally.addContentGaps({ address: child(top, names.at(at)) }, [LONG_NAMES]);
    }
  }

  private takeValues({ top, names, values, types, unreadable }: ListedKeys, request: SearchRequest): void {
    const { plan, tally, contents } = this.pass;
    const { filter, from, to } = request;
    const { decoder = UNDECODED } = plan.session;
    const fields = from || to ? undefined : findFieldPrefilter(request);
    const nameLacks = namesWithout(names, filter.literal);
    const valueLacks = values && valuesWithout(names, values, filter.literal, decoder);
    for (let at = 0; at < names.length; at++) {
      if (names.size(at) >= MIN_LONG_NAME_BYTES) continue;
      const mayMatchName = !nameLacks(at);
      if (mayMatchName && filter.matchesName && matchName(filter, names.at(at)) !== undefined) continue;
      const length = values?.size(at) ?? 0;
      const isWhole = values !== undefined && length > 0 && length <= SHORT_VALUE_BYTES;
      const lacksLiteral = isWhole && (!mayMatchName || filter.matchesName) && valueLacks?.(at);
      const maySettle = isWhole && fields && (filter.mask?.ignores(names.at(at).toString()) ?? true);
      if (lacksLiteral || (maySettle && fields.settleJson(findPlainJson(names, values, at, decoder)))) {
        tally.addRead(1, length);
        continue;
      }
      const name = copyItem(names, at);
      const node = new ListedKey(top, name, length > SHORT_VALUE_BYTES ? LONG_VALUE_BYTES : length);
      const why = plan.isNamesOnly ? undefined : unreadable?.(name);
      if (why) {
        tally.addContentGaps(node, [gap(why)]);
        continue;
      }
      const value = isWhole ? { bytes: copyItem(values, at), source: keyValue(name) } : undefined;
      const content = new ContentSearch(plan.session, node, name, plan.isNamesOnly ? UNREAD : value);
      // A range applies only to streams, so other collections stay untouched.
      content.type = from || to ? undefined : types?.[at];
      content.awaitsPrefetch = content.type !== undefined && !isWhole;
      if (!mayMatchName) content.nameRuledOutBy = filter.literal;
      contents.add(content);
    }
  }
}
