import type { Address } from "../../../../../core/address";
import type { SearchChoices } from "../../../../../webview/panel/protocol/search";
import type { Fact } from "../../../../../webview/shared/heading";
import type { FeatureContext } from "../../../frame/context";
import type { TabKind } from "../../../frame/kind";
import type { TableWriter } from "../../../frame/table-writer";
import type { PanelSearch, SearchParts } from "../reading/panel-search";
import type { PlacesSnapshot } from "../reading/snapshot";
import type { PageHost } from "./page-search";

/** One kind of search page at one address: its frame, rows, details and actions, and how it reads. */
export interface SearchKind extends TabKind<PlacesSnapshot> {
  createSearch(...parts: SearchParts): PanelSearch;
  /** What a click in the tree searches for. @param kept the conditions of the page, if it is already open */
  chooseFirstSearch?(kept: SearchChoices): SearchChoices;
  /** What it adds to the facts that the system reports for its heading. */
  listFacts?(write: TableWriter, snapshot: PlacesSnapshot): readonly Fact[];
  /** See `PageKind.needsRequest`. */
  readonly needsRequest?: boolean;
}

/** Returns the kind of an address. @param search its places make any page a plain search, unless they are its own */
export type FindKind = (address: Address, search?: Pick<SearchChoices, "places">) => SearchKind;

/** What the kinds need of the editor. */
export interface KindHost extends PageHost {
  readonly context: FeatureContext;
  /** Writes the path of a place for the user. */
  formatPath(address: Address): string;
  /** These two show another search. */
  askScope(address: Address): Promise<void>;
  followHint(action: string, row: string, address: Address): void;
}

/** Builds a kind from the plain search. Undefined if the address is not of that kind. */
export type KindAt = (address: Address, plain: SearchKind, host: KindHost) => SearchKind | undefined;
