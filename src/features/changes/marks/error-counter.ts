import { type Address, root } from "../../../core/address";
import type { ErrorCounts } from "../../../core/contract/changes";
import { isFailure } from "../../../core/failure";
import type { CountedFailure } from "../failed-commands";
import type { ChangesHost } from "../host";

const MAX_FAILURES = 100;

/**
 * Counts the commands that have failed on the servers of a mark. Both readings follow the scans, so that the responses
 * to our own commands have arrived. A server that does not tell is no gap: no rule and no change depends on it.
 */
export class ErrorCounter {
  private constructor(
    private readonly host: ChangesHost,
    private readonly marked: readonly { readonly address: Address; readonly cursor: string }[],
  ) {}

  static async start(host: ChangesHost, places: readonly Address[], signal: AbortSignal): Promise<ErrorCounter> {
    const connections = new Map(
      places.map(({ profile, connection }) => [`${profile}/${connection}`, root(profile, connection)]),
    );
    const read = await Promise.all(
      [...connections.values()].map(async (address) => ({
        address,
        counts: await count(host, address, undefined, signal),
      })),
    );
    // Several connections may lead to one server.
    const marked = read.flatMap(({ address, counts }, at) =>
      counts && read.findIndex((other) => other.counts?.server === counts.server) === at
        ? { address, cursor: counts.cursor }
        : [],
    );
    return new ErrorCounter(host, marked);
  }

  /**
   * The most frequent first. Undefined if there are none to show, and some are unknown or no server counts them.
   * @param reachable the places that the comparison could read; the others are not waited for again
   */
  async compare(reachable: readonly Address[], signal: AbortSignal): Promise<readonly CountedFailure[] | undefined> {
    const results = await Promise.all(
      this.marked.map(async ({ address, cursor }) => {
        const isReachable = reachable.some(
          ({ profile, connection }) => profile === address.profile && connection === address.connection,
        );
        return { address, counts: isReachable ? await count(this.host, address, cursor, signal) : undefined };
      }),
    );
    const failures = results.flatMap(({ address, counts }) => counts?.failed.map((one) => ({ ...one, address })) ?? []);
    if (!failures.length) return results.length && results.every(({ counts }) => counts?.isWhole) ? [] : undefined;
    return failures
      .sort((one, other) => other.count - one.count || (one.command < other.command ? -1 : 1))
      .slice(0, MAX_FAILURES);
  }
}

/** The caller checks whether it was canceled, since the time limit of a mark aborts the signal too. */
const count = (
  host: ChangesHost,
  address: Address,
  since: string | undefined,
  signal: AbortSignal,
): Promise<ErrorCounts | undefined> =>
  host
    .withChanges(address, signal, async (source, inner) =>
      source.kind === "items" ? source.countErrors?.(since, inner) : undefined,
    )
    .catch((error: unknown) => {
      if (!isFailure(error)) throw error;
      return undefined;
    });
