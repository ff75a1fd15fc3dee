import type { Values } from "../../../core/contract/system";
import { type Clock, systemClock } from "../../../core/deadline";
import { Failure, isUnanswered } from "../../../core/failure";
import { text } from "../../../core/text";
import { Balancer } from "../../kit/balancer";
import { readWeights } from "../../kit/connection/balance-fields";
import { serverNames } from "../fields";
import { Client, type ClientOptions, type Querier } from "./client";
import type { Query, Rows } from "./frames";

/** A server that did not respond is skipped for this long, and twice as long after each further failure. */
const MIN_SKIP_MS = 5_000;
const MAX_SKIP_MS = 60_000;

/** A silent server may use this part of the timeout to connect, however long the list is: it is skipped afterwards. */
const MAX_SHARES = 4;

/** Precedes the server's index in the paging state of a balanced scan. Cassandra's own never begins with 0xff. */
const SCAN_MARK = Buffer.from("ffff434f", "hex");
const SCAN_PREFIX = SCAN_MARK.length + 2;

interface Coordinator {
  /** `host:port` in the profile */
  readonly name: string;
  readonly index: number;
  readonly client: Client;
  /** absent while it responds */
  skip?: { readonly until: number; readonly ms: number };
}

/** Chooses the coordinator of each query among the listed servers. Without `balance`, that is the first one to respond. */
export class Coordinators implements Querier {
  private readonly balancer: Balancer | undefined;
  private readonly unbalanced: Client;
  private readonly all: readonly Coordinator[];
  /** gets the queries whose result depends on the node */
  private home: Coordinator | undefined;

  constructor(
    options: ClientOptions,
    values: Values,
    private readonly clock: Pick<Clock, "now"> = systemClock,
  ) {
    const [names, weights] = [serverNames(values), readWeights(values)];
    const timeout = (): number => options.timeout() / Math.min(this.all.length, MAX_SHARES);
    this.balancer = Balancer.of(values);
    this.unbalanced = new Client(options);
    this.all = options.servers.flatMap((server, index) => {
      const name = names[index] ?? "";
      if (!this.balancer || weights.get(name) === 0 || names.indexOf(name) !== index) return [];
      return { name, index, client: new Client({ ...options, servers: [server], timeout }) };
    });
  }

  async query(request: Query, columns: number, signal: AbortSignal): Promise<Rows> {
    const { index, after } = parseScan(request.after);
    const query = { ...request, after };
    if (!this.balancer) return this.unbalanced.query(query, columns, signal);
    const preferred = query.isBalanced ? this.all.find((one) => one.index === index) : this.home;
    let first: unknown;
    for (let left = this.all; ;) {
      const chosen = this.choose(left, preferred, query);
      if (!chosen) throw first ?? new Failure({ code: "invalid", what: text("All servers have the weight 0.") });
      try {
        const rows = await this.ask(chosen, query, columns, signal);
        if (!query.isBalanced) this.home = chosen;
        return query.isBalanced && rows.next ? { ...rows, next: formatScan(chosen.index, rows.next) } : rows;
      } catch (error) {
        // A paging state is valid on every node, so a scan goes on elsewhere as well.
        if (signal.aborted || !isUnanswered(error)) throw error;
        first ??= error;
        left = left.filter((one) => one !== chosen);
      }
    }
  }

  close(): void {
    this.unbalanced.close();
    for (const { client } of this.all) client.close();
  }

  /** Skipped servers are the last resort. */
  private choose(left: readonly Coordinator[], preferred: Coordinator | undefined, { isBalanced }: Query) {
    const now = this.clock.now();
    const ready = left.filter(({ skip }) => !skip || skip.until <= now);
    const candidates = ready.length ? ready : left;
    if (preferred && candidates.includes(preferred)) return preferred;
    if (!isBalanced) return candidates.find(({ skip }) => !skip) ?? candidates[0];
    const name = this.balancer?.pick(candidates.map((one) => one.name));
    return candidates.find((one) => one.name === name);
  }

  private async ask(coordinator: Coordinator, query: Query, columns: number, signal: AbortSignal): Promise<Rows> {
    const { client, skip } = coordinator;
    const ms = Math.min(skip ? skip.ms * 2 : MIN_SKIP_MS, MAX_SKIP_MS);
    // Only one read finds out whether it is back.
    if (skip) coordinator.skip = { ...skip, until: this.clock.now() + ms };
    try {
      const rows = await client.query(query, columns, signal);
      coordinator.skip = undefined;
      return rows;
    } catch (error) {
      if (isUnanswered(error)) coordinator.skip = { ms, until: this.clock.now() + ms };
      else if (!signal.aborted) coordinator.skip = undefined;
      throw error;
    }
  }
}

function formatScan(index: number, state: Uint8Array): Uint8Array {
  return Buffer.concat([SCAN_MARK, Uint8Array.of(index >> 8, index & 0xff), state]);
}

/** Also without `balance`: an open document may be older than a change of the profile. */
function parseScan(state: Uint8Array | undefined): { readonly index?: number; readonly after?: Uint8Array } {
  const bytes = state && Buffer.from(state);
  if (!bytes || bytes.length < SCAN_PREFIX || !SCAN_MARK.equals(bytes.subarray(0, SCAN_MARK.length)))
    return { after: state };
  return { index: bytes.readUInt16BE(SCAN_MARK.length), after: bytes.subarray(SCAN_PREFIX) };
}
