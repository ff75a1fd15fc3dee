import type { LogOutputChannel } from "vscode";
import type { Address } from "../../core/address";
import type { Observer } from "../../observer/observer";
import type { Badges } from "./badges";
import type { MenuRows } from "./menu-rows";

/** The part of the extension's `Services` that the trees use. */
export interface TreeServices {
  readonly log: LogOutputChannel;
  readonly observer: Observer;
  readonly profiles: Observer["profiles"];
  readonly badges: Badges;
  readonly menuRows: MenuRows;
  /** The open documents, which are read again when the user refreshes or selects their rows. */
  readonly documents: {
    refreshAt(address: Address): void;
    refreshOpen(isWanted: (address: Address) => boolean): void;
  };
}
