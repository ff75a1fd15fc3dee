import { RecentCache } from "../../kit/recent-cache";
import { type Call, startCall } from "../client/call";
import { type Batch, cursorAfter, type Listing, type ListingCursor } from "../client/listing";
import { joinPath, type Path } from "../client/path";

/**
 * Asks for the next page of a directory while the last one is worked on. Only for callers that read on: most people look at the
 * first rows, which cost one request.
 */
export class ReadAhead implements Listing {
  private readonly pages = new RecentCache<Batch>(15_000, 4);

  constructor(private readonly lister: Listing) {}

  async batch(path: Path, after: ListingCursor | undefined, call: Call): Promise<Batch> {
    if (!after) return this.lister.batch(path, after, call);
    const batch = await this.page(path, after, call);
    const next = cursorAfter(after, batch.entries);
    // Whoever needs this page will be told why it cannot be read.
    if (batch.more && next)
      this.page(path, next, startCall(call.timeout, new AbortController().signal)).catch(() => {});
    return batch;
  }

  forget(path: Path): void {
    this.pages.clear(cacheKey(path, ""));
  }

  clear(): void {
    this.pages.clear();
  }

  private page(path: Path, after: ListingCursor, call: Call): Promise<Batch> {
    return this.pages.load(cacheKey(path, after.name), call.signal, () => this.lister.batch(path, after, call));
  }
}

/** Names contain no slash, so `//` marks the end of the path. */
export const cacheKey = (path: Path, name: string): string => `${joinPath(path)}//${name}`;
