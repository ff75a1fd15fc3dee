// A filter or prefix selects by stored names, so it could be lengthened until it spells a secret. These lists have only
// the rows that it selects by what agents see of their names.

import { type Address, segmentBytes } from "../../core/address";
import type { Node, Page, PageRequest } from "../../core/contract/system";
import { matcher } from "../../core/names/matcher";
import { hideInBytes } from "../../features/masking/mask-name";
import type { Observer } from "../observer";
import type { Screen } from "./screen";

/** The rows of one request while a prefix is checked for a visible match. */
const CHECKED_ROWS = 200;
/** Stands for a secret. No filter has it. */
const HOLE = () => "\0";

export async function listVisible(
  observer: Observer,
  screen: Screen,
  address: Address,
  request: PageRequest,
  signal: AbortSignal,
): Promise<Page> {
  const { filter, limit } = request;
  const isInPrefix = screen.compilePrefixTest(address);
  const matches = matcher(filter);

  async function isVisible({ address: own }: Node): Promise<boolean> {
    if (screen.isForeign(own)) return false;
    const [parent, last = ""] = ["", ...own.path.filter(Boolean)].slice(-2);
    const name = segmentBytes(last);
    if (isInPrefix && !isInPrefix(name)) return false;
    if (!filter) return true;
    if (screen.isKeyPrefix(own)) return hasVisible(own, undefined);
    const visible = hideInBytes(name, screen.mask, HOLE, parent);
    return visible === name || matches(Buffer.from(visible).toString());
  }

  async function hasVisible(folder: Address, from: string | undefined): Promise<boolean> {
    for (let cursor = from; ;) {
      const { nodes, next } = await observer.children(folder, { filter, limit: CHECKED_ROWS, cursor }, signal);
      for (const node of nodes) if (await isVisible(node)) return true;
      if (next === undefined) return false;
      cursor = next;
    }
  }

  const isSelected = Boolean(filter || isInPrefix);
  const nodes: Node[] = [];
  let page = await observer.children(address, request, signal);
  for (;;) {
    // The number of keys below a prefix includes those that only their secret has selected.
    for (const node of page.nodes)
      if (await isVisible(node))
        nodes.push(filter && screen.isKeyPrefix(node.address) ? { ...node, detail: [], moreDetail: undefined } : node);
    if (page.next === undefined || nodes.length >= limit) break;
    if (!isSelected && nodes.length) break;
    page = await observer.children(address, { filter, limit: limit - nodes.length, cursor: page.next }, signal);
  }
  const hasMore = page.next !== undefined && (!isSelected || (await hasVisible(address, page.next)));
  const isChanged = isSelected || nodes.length !== page.nodes.length;
  return {
    nodes,
    next: hasMore ? page.next : undefined,
    coverage: isChanged ? { ...page.coverage, read: nodes.length, of: undefined } : page.coverage,
  };
}
