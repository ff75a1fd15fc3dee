import { type Address, root } from "../../../core/address";
import type { ItemPage, ItemSource, ScannedItem } from "../../../core/contract/changes";
import type { Gap } from "../../../core/contract/coverage";
import { gap, placeGap } from "../../../core/coverage";
import { type Failure, formatReason, hasCode, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { nameByPath, scanByWalk, type TreeWalk } from "../../kit/tree-scan";
import type { Client } from "../client/client";
import { type AclEntry, type Children, getAcl, getChildren, getData, sync, type Znode } from "../client/requests";
import { addressAt, pathBelow, requireTarget, type ZnodePath } from "../tree/target";
import { describeChange, parseValue, toItemState, UNREADABLE } from "./state";

/** Limits of one page. Its requests are pipelined. */
const MAX_PAGE_ZNODES = 500;
const MAX_PAGE_BYTES = 8 * 1024 * 1024;

/** Compares the data and the ACL of every znode. A change does not show in the ancestors, so no subtree is skipped. */
export const zooKeeperChanges = (client: Client): ItemSource => ({
  kind: "items",
  scan: scanByWalk(async (top) => new ZnodeWalk(client, top)),
  async toDocument(address, { value }) {
    const { data } = parseValue(value);
    return { bytes: data, total: data.length, source: { name: requireTarget(address), role: "value" } };
  },
  nameItem: nameByPath,
  describeChange,
  root: addressAt(root("", ""), client.chroot).path,
});

class ZnodeWalk implements TreeWalk {
  private readonly root: Address;
  private readonly top: ZnodePath;
  private readonly pending: ZnodePath[];

  constructor(
    private readonly client: Client,
    top: Address,
  ) {
    this.root = root(top.profile, top.connection);
    this.top = requireTarget(top);
    this.pending = [this.top];
  }

  get isDone(): boolean {
    return this.pending.length === 0;
  }

  async readPage(signal: AbortSignal): Promise<ItemPage> {
    const { client } = this;
    const items: ScannedItem[] = [];
    const gaps: Gap[] = [];
    const unlisted: Address[] = [];
    let isAbsent = false;
    const skip = (path: ZnodePath, failure: Failure): void => {
      if (hasCode(failure, "notFound")) {
        isAbsent ||= path === this.top;
        return;
      }
      const address = addressAt(this.root, path);
      if (hasCode(failure, "denied")) items.push({ address, ...UNREADABLE });
      gaps.push(placeGap(address, formatReason(failure), { count: 1, unit: "items" }));
      unlisted.push(address);
    };

    // For each page, since the client may have moved to another follower.
    const [synced] = await client.ask([sync], signal);
    if (isFailure(synced)) gaps.push(gap(text("The server could not catch up with a leader, so it may be behind.")));

    const paths = this.pending.splice(-MAX_PAGE_ZNODES);
    const listings = await client.ask(paths.map(getChildren), signal);
    const readable: ZnodePath[] = [];
    let bytes = 0;
    for (const [index, path] of paths.entries()) {
      const listing = listings[index] as Children | Failure;
      if (isFailure(listing)) skip(path, listing);
      else if (bytes >= MAX_PAGE_BYTES) this.pending.push(path);
      else {
        bytes += listing.stat.size;
        readable.push(path);
        this.addChildren(path, listing.names);
      }
    }

    const [znodes, acls] = await Promise.all([
      client.ask(readable.map(getData), signal),
      client.ask(readable.map(getAcl), signal),
    ]);
    for (const [index, path] of readable.entries()) {
      const znode = znodes[index] as Znode | Failure;
      const acl = acls[index] as readonly AclEntry[] | Failure;
      if (isFailure(znode)) skip(path, znode);
      else if (isFailure(acl)) skip(path, acl);
      else items.push({ address: addressAt(this.root, path), ...toItemState(znode, acl) });
    }
    return { items, gaps, unlisted, isAbsent };
  }

  /** Leaves out /zookeeper, where the servers keep their configuration and the usage of quotas. */
  private addChildren(parent: ZnodePath, names: readonly string[]): void {
    const hasInternals = parent === "/" && !this.client.chroot;
    for (const name of names) if (!hasInternals || name !== "zookeeper") this.pending.push(pathBelow(parent, name));
  }
}
