import type { Address } from "../../../core/address";
import type { SearchRequest, SearchSource, SearchStep } from "../../../core/contract/search";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { withFormat } from "../decoded-value";
import { RecentCache } from "../recent-cache";
import type { SearchedSession } from "./reading";
import { Walk } from "./walk";
import type { WalkOptions } from "./walk-options";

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

  /** @param createView returns the session as one search sees it */
  constructor(
    private readonly session: SearchedSession,
    private readonly options: WalkOptions = {},
    private readonly createView: (session: SearchedSession, top: Address, request: SearchRequest) => SearchedSession = (
      session,
    ) => session,
  ) {}

  async search(address: Address, request: SearchRequest, signal: AbortSignal): Promise<SearchStep> {
    const { cursor = `${++this.last}` } = request;
    const walk = request.cursor === undefined ? this.begin(address, request) : this.walks.get(cursor);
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

  private begin(top: Address, request: SearchRequest): Walk {
    const { format } = request;
    const { session, options } = this;
    if (format && options.bulk)
      throw new Failure({
        code: "unsupported",
        misuse: true,
        what: text("The format of documents and rows cannot be chosen."),
        fix: text("Use a decoding rule for their binary fields."),
      });
    const own = format && session.decoder ? { ...session, decoder: withFormat(session.decoder, format) } : session;
    return new Walk(this.createView(own, top, request), top, options);
  }
}
