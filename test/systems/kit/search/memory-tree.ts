import { type Address, child, root } from "../../../../src/core/address";
import type { SearchHit, SearchRequest, SearchSource, SearchStep } from "../../../../src/core/contract/search";
import type { Node } from "../../../../src/core/contract/system";
import { nothingAt } from "../../../../src/core/failure";
import { buildPage } from "../../../../src/systems/kit/paging";
import type { SearchedSession } from "../../../../src/systems/kit/search/reading";
import { NEVER } from "../../../support/session";

export const TOP = root("p", "c");

export const toPath = ({ path }: Address, end?: number): string => path.slice(0, end).join("/");

/** Files in memory, each of which is newer than the one that was written before it. The first has the time 1. */
export class MemoryTree implements SearchedSession {
  /** The paths that were listed or read. */
  readonly seen: string[] = [];
  private readonly entries = new Map<string, { readonly node: Node; readonly bytes: Buffer }>();
  private time = 0;

  constructor(contents: Readonly<Record<string, string | Uint8Array>> = {}, prefix = "") {
    for (const [path, content] of Object.entries(contents)) this.write(prefix + path, content);
  }

  write(path: string, content: string | Uint8Array): void {
    const [bytes, modified] = [Buffer.from(content), ++this.time];
    let address = TOP;
    for (const label of path.split("/")) {
      address = child(address, label);
      const readable = toPath(address) === path;
      const node = { address, label, kind: "", icon: "", readable, expandable: !readable, tabular: true };
      this.entries.set(toPath(address), { node: { ...node, size: bytes.length, modified }, bytes });
    }
  }

  delete(path: string): void {
    this.entries.delete(path);
  }

  readonly children: SearchedSession["children"] = async (parent) => {
    this.seen.push(toPath(parent));
    const own = [...this.entries.values()].filter(({ node }) => toPath(node.address, -1) === toPath(parent));
    return buildPage(own.map(({ node }) => ({ ...node, address: { ...node.address } })));
  };

  readonly find: SearchedSession["find"] = async (address) => this.entries.get(toPath(address))?.node;

  readonly read: SearchedSession["read"] = async (address, { offset, length }) => {
    this.seen.push(toPath(address));
    const bytes = this.entries.get(toPath(address))?.bytes;
    if (!bytes) throw nothingAt(address);
    return { bytes: bytes.subarray(offset, offset + length), total: bytes.length };
  };
}

/** The last step of a search, with the hits of all. @param afterFirstHit runs once, between two steps */
export async function searchTree(
  source: SearchSource,
  request: Omit<SearchRequest, "limit">,
  { top = TOP, afterFirstHit }: { readonly top?: Address; readonly afterFirstHit?: () => unknown } = {},
): Promise<SearchStep> {
  const hits: SearchHit[] = [];
  for (let cursor: string | undefined; ;) {
    const step = await source.search(top, { ...request, cursor, limit: hits.length ? 200 : 1 }, NEVER);
    if (!hits.length && step.hits.length) await afterFirstHit?.();
    hits.push(...step.hits);
    cursor = step.cursor;
    if (!cursor) return { ...step, hits };
  }
}
