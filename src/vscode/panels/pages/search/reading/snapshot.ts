import type { Address } from "../../../../../core/address";
import type { SearchUnit } from "../../../../../core/contract/place-page";
import type { ReadSource } from "../../../../../core/contract/read-source";
import type { SearchHit, SearchRequest } from "../../../../../core/contract/search";
import type { Text } from "../../../../../core/text";
import type { SearchSnapshot } from "../../../../../features/search/running-search";
import type { Selection } from "../../../../../observer/edits/transfer/export-items";
import type { Query } from "../../../../../webview/panel/protocol/search";
import type { CountSnapshot } from "../../../../count/groups-view";

/** How a kind of page reads its own place. A plain search needs none of this. */
export interface Reading {
  /** What it adds to each request for rows, also to those of an export. */
  readonly request?: Pick<SearchRequest, "table" | "keyTable">;
  /** Replaces `request` for the page's own rows. */
  readonly pageRequest?: Reading["request"];
  /** The number of rows of the first page, if it is larger than usual. */
  readonly firstPage?: number;
  /** The part of the usual number of rows that it keeps. */
  readonly share?: number;
  /** Which rows of the previous query stay while the next one loads. The default is those that still match. */
  readonly whileLoading?: "matching" | "all" | "none";
  /** True: the rows stay in the order in which they came, instead of that of their times. */
  readonly keepsOrder?: boolean;
  /** True: a count may follow new data. */
  readonly countsLive?: boolean;
  /** True: the page reads its rows again after every edit in its place. */
  readonly followsEdits?: boolean;
  /** True: continuing a paused search allows no trace, unless the pause asked about one. */
  readonly continuesWithoutTrace?: boolean;
}

/** What was found in several places, and how far each of them was searched. */
export interface PlacesSnapshot {
  readonly takenAt: number;
  /** of all places, newest or oldest first */
  readonly hits: readonly SearchHit[];
  /** What the hits are. Absent: things of several kinds. */
  readonly unit?: SearchUnit;
  readonly reading?: Reading;
  /** When Live found a hit, in milliseconds since 1970. */
  readonly arrivals?: WeakMap<SearchHit, number>;
  readonly order?: Query["order"];
  readonly wanted?: Pick<Query, "text" | "matchCase"> & Partial<Query>;
  readonly places: readonly (SearchSnapshot & { readonly address: Address; readonly origin?: ReadSource })[];
  /** records that match, but that the rules in the settings hide */
  readonly hidden: number;
  /** see `SearchFilter.explainAbsentFields` and `buildRangeHint` */
  readonly hint?: Text;
  /** present if groups are shown; then there are no hits */
  readonly count?: CountSnapshot;
  /** All matches in one of the places, also those that are not loaded. */
  readonly selectMatches?: (place: Address) => Selection;
  /** Whether reading a place may leave a trace: the user has allowed it, or it is harmless. */
  readonly allowsTrace?: (place: Address) => boolean;
  /** See `MatchTest`. */
  readonly readsValues?: boolean;
  /** Repeats the panel's current search, unless the panel was closed. */
  readonly searchAgain?: () => void;
}
