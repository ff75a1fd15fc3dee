import type { ServerEvent } from "../../../connections/connection-state";
import { type Address, containsAddress, shownPath } from "../../../core/address";
import { mayEndByItself } from "../../../core/polling";
import { clockTime, type Text, text } from "../../../core/text";
import type { Frame } from "../../../webview/panel/protocol/messages";
import type { PanelSubscription } from "./kind";

type PageReads = Pick<PanelSubscription<unknown>, "state" | "refresh" | "recover" | "startAfresh">;

/** What has happened to the server of one page, and what the page still has to read because of that. */
export class ServerEvents {
  /** Names the last of the page's places that was created again. A new cluster has a notification instead. */
  news?: Text;
  private hasReturned = false;
  private isOutdated = false;

  constructor(private readonly page: Address) {}

  /** Returns whether `news` may have changed. Rows that were replaced are dropped at once, where the page can do that. */
  add({ kind, address }: ServerEvent, reads: PageReads): boolean {
    if (kind === "returned") {
      this.hasReturned = true;
      return false;
    }
    const coversPage = containsAddress(address, this.page);
    if (reads.startAfresh) reads.startAfresh(address);
    else this.isOutdated ||= coversPage;
    if (!coversPage && !containsAddress(this.page, address)) return false;
    const name = shownPath(address.path.slice(-1));
    this.news =
      address.path.length === 0
        ? undefined
        : text("{0} was created again, noticed at {1}", name, clockTime(Date.now()));
    return true;
  }

  /** @param updates Undefined if a monitor polls for the page. That follows the server by itself. */
  catchUp(reads: PageReads, updates: Frame["updates"]): void {
    const mayRecover = this.hasReturned && mayEndByItself(reads.state.failure);
    const needsRead = mayRecover || this.isOutdated;
    this.hasReturned = false;
    this.isOutdated = false;
    if (mayRecover && reads.recover) reads.recover();
    else if (needsRead && updates === "onRequest") reads.refresh();
  }
}
