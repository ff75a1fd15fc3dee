import type { Address } from "../../../core/address";
import type { SearchRequest, SearchSource, SearchStep } from "../../../core/contract/search";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { RecentCache } from "../recent-cache";
import type { SearchedSession } from "./reading";
import { Walk, type WalkOptions } from "./walk";

/** milliseconds for which an idle search can be continued, and the max number of searches that are kept */
const CONTINUED = 30 * 60_000;
const MAX_SEARCHES = 32;

/**
 * Searches everything below a row, using only the methods that every session has. It lists all names first, which is
 * cheap, and then reads the contents. The state of a search stays in this class; a cursor is only its id.
 */
export class WalkSearch implements SearchSource {
  private readonly walks = new RecentCache<Walk>(CONTINUED, MAX_SEARCHES);
  /** A search keeps hits for its next step, so it cannot be continued with another mask. */
  private readonly masks = new WeakMap<Walk, object | undefined>();
  private last = 0;

  /** @param session a function if each search needs a view of its own */
  constructor(
    private readonly session: SearchedSession | ((top: Address, request: SearchRequest) => SearchedSession),
    private readonly options: WalkOptions = {},
  ) {}

  async search(address: Address, request: SearchRequest, signal: AbortSignal): Promise<SearchStep> {
    const { cursor = `${++this.last}` } = request;
    const { session, options } = this;
    const walk =
      request.cursor === undefined
        ? new Walk(typeof session === "function" ? session(address, request) : session, address, options)
        : this.walks.get(cursor);
    const mask = request.filter.mask?.version;
    if (walk && request.cursor === undefined) this.masks.set(walk, mask);
    if (!walk || this.masks.get(walk) !== mask) {
      const what = text("This search has expired and cannot be continued.");
      throw new Failure({ code: "invalid", what, fix: text("Search again.") });
    }
    // Storing a search again also extends its lifetime.
    this.walks.set(cursor, walk);
    const { isOver, ...step } = await walk.step(request, signal);
    return isOver ? step : { ...step, cursor };
  }
}
