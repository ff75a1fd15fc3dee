import type { Address } from "../../../core/address";
import type { SearchRequest, SearchSource, SearchStep } from "../../../core/contract/search";
import { addCoverage, coverageOf, gap, searchStatus } from "../../../core/coverage";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { withFormat } from "../decoded-value";
import { RecentCache } from "../recent-cache";
import type { SearchedSession } from "./reading";
import { Walk } from "./walk";
import type { WalkOptions } from "./walk-options";
import { planSearch } from "./walk-plan";

/** milliseconds for which an idle search can be continued, and the max number of searches that are kept */
const CONTINUED = 30 * 60_000;
const MAX_SEARCHES = 32;
/** How long a caller may work on the hits of a step, and still count as running. */
const BETWEEN_STEPS_MS = 5_000;

const REUSED = gap(
  text("The search was continued from an earlier page, so some matches may be missing. Search again."),
);

interface KeptSearch {
  readonly walk: Walk;
  /** A search keeps hits for its next step, so it cannot be continued with another mask. */
  readonly mask: object | undefined;
  /** The number of hits that its steps have returned. */
  returned: number;
  /** The number of steps that run, or whose callers may be about to continue. */
  steps: number;
  /** True once a cursor has led to it. Nothing can lead to a search that has ended in its first step. */
  isContinued?: boolean;
  /** True: a caller has gone back to an earlier cursor, as after a call that failed between two of its steps. */
  hasSkipped?: boolean;
}

/** All sessions share it, so that a cursor cannot continue another search after a reconnect. */
let lastId = 0;

/**
 * Searches everything below a row, using only the methods that every session has. It lists all names first, which is
 * cheap, and then reads the contents. The state of a search stays in this class; a cursor is only its id and the
 * number of hits before it.
 */
export class WalkSearch implements SearchSource {
  private readonly searches = new RecentCache<KeptSearch>(CONTINUED, MAX_SEARCHES);
  /** The searches that are in a step, or have just returned from one. No other search evicts them. */
  private readonly running = new Map<string, KeptSearch>();

  /** @param createView returns the session as one search sees it */
  constructor(
    private readonly session: SearchedSession,
    private readonly options: WalkOptions = {},
    private readonly createView: (session: SearchedSession, top: Address, request: SearchRequest) => SearchedSession = (
      session,
    ) => session,
  ) {}

  async search(address: Address, request: SearchRequest, signal: AbortSignal): Promise<SearchStep> {
    const [id = "", before] = (request.cursor ?? `${++lastId}.0`).split(".");
    const mask = request.filter.mask?.version;
    const search: KeptSearch | undefined =
      request.cursor === undefined
        ? { walk: this.begin(address, request), mask, returned: 0, steps: 0 }
        : (this.running.get(id) ?? this.searches.get(id));
    if (!search || search.mask !== mask) {
      const what = text("This search has expired and cannot be continued.");
      throw new Failure({ code: "invalid", what, fix: text("Search again.") });
    }
    this.running.set(id, search);
    search.steps++;
    search.isContinued ||= request.cursor !== undefined;
    const { isOver, ...step } = await search.walk.step(request, signal).finally(() => this.release(id, search));
    search.hasSkipped ||= Number(before) !== search.returned;
    search.returned += step.hits.length;
    return {
      ...step,
      ...(search.hasSkipped && searchStatus(addCoverage(step.coverage, coverageOf(0, REUSED)), undefined)),
      ...(!isOver && { cursor: `${id}.${search.returned}` }),
    };
  }

  private release(id: string, search: KeptSearch): void {
    // Storing a search again also extends its lifetime.
    if (!search.walk.isFinished || search.isContinued) this.searches.set(id, search);
    const end = () => {
      if (--search.steps === 0) this.running.delete(id);
    };
    if (search.walk.isFinished) end();
    else setTimeout(end, BETWEEN_STEPS_MS).unref();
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
    return new Walk(planSearch(this.createView(own, top, request), top, options, request));
  }
}
