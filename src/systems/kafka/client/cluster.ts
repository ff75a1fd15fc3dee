import type { TlsSettings } from "../../../core/contract/server";
import type { SessionContext } from "../../../core/contract/system";
import { withDeadline } from "../../../core/deadline";
import { Failure, hasCode, isFailure } from "../../../core/failure";
import { type Message, text } from "../../../core/text";
import { formatHostPort, type HostMap, type HostPort, mapHostPort } from "../../kit/fields";
import { ANNOUNCED_FIELDS, BROKERS_FIELDS } from "../fields";
import { mayEdit, type Permit } from "../permits";
import { Throttle } from "./delays";
import type { DialledBroker } from "./failures";
import type { Mechanism } from "./mechanism";
import type { Pieces } from "./protocol/decode";
import type { ApiName, Fields, Struct, VersionRange } from "./protocol/schema";
import { Link, type RequestOptions } from "./transport/link";

export interface ClusterOptions {
  /** the brokers of the profile */
  readonly bootstrap: readonly HostPort[];
  readonly hostMap: HostMap;
  readonly security: { readonly tls?: TlsSettings; readonly sasl?: Mechanism };
  readonly context: Pick<SessionContext, "dial" | "timeout" | "log" | "sent">;
  /** the requests that one edit may send in addition; they are never sent twice */
  readonly permit?: Permit;
}

/** The answers of several brokers, and the failures of the others. */
export interface BrokerResponses<T> {
  readonly responses: ReadonlyMap<number, T>;
  readonly failures: ReadonlyMap<number, Failure>;
}

/** Shared by all calls to a cluster. */
interface Connections {
  readonly links: Map<string, Link>;
  /** the addresses at which a broker has responded on a link that has ended since */
  readonly responded: Set<string>;
  readonly throttles: Map<number, Throttle>;
  /** the last announced brokers, by id */
  nodes: ReadonlyMap<number, HostPort>;
  closed: boolean;
  /** the cluster whose brokers are asked, if these are separate connections to them */
  readonly origin?: Cluster;
}

const createConnections = (): Connections => ({
  links: new Map(),
  responded: new Set(),
  throttles: new Map(),
  nodes: new Map(),
  closed: false,
});

/** The brokers of a cluster and the connections to them. All requests end with `signal`. */
export class Cluster {
  private readonly startedAt = performance.now();

  constructor(
    private readonly options: ClusterOptions,
    readonly signal: AbortSignal = new AbortController().signal,
    private readonly shared: Connections = createConnections(),
  ) {}

  /** The same cluster, with the same connections, for a call that ends when `signal` is aborted. */
  with(signal: AbortSignal): Cluster {
    return new Cluster(this.options, signal, this.shared);
  }

  /**
   * The same brokers over separate connections, for `ask` with requests that may hang: a broker handles the requests of
   * a connection in order. The caller closes it.
   */
  separate(): Cluster {
    const shared = { ...createConnections(), responded: this.shared.responded, origin: this };
    return new Cluster(this.options, this.signal, shared);
  }

  /** The ids of the last announced brokers, in order. */
  get brokers(): readonly number[] {
    return [...this.shared.nodes.keys()].sort((one, other) => one - other);
  }

  /** Stores the brokers that the cluster announces. */
  announce(nodes: ReadonlyMap<number, HostPort>): void {
    this.shared.nodes = nodes;
  }

  /** `host:port` as the cluster announces it */
  announcedAddress(id: number): string | undefined {
    const endpoint = this.shared.nodes.get(id);
    return endpoint && formatHostPort(endpoint);
  }

  /**
   * Asks any broker. Rejects if none answers. If one is slow, another is asked as well, so `pieces` may arrive twice.
   */
  ask(api: ApiName, fields: Struct, minVersion?: number, pieces?: Pieces): Promise<Fields> {
    const through = (candidate: Candidate) => (inner: AbortSignal) =>
      this.through(candidate, api, fields, inner, { minVersion, pieces });
    const attempts = this.candidates().map(through);
    const staggerMs = Math.min(1_500, this.options.context.timeout() / 6);
    return firstResponse(attempts, staggerMs, this.signal);
  }

  askNode(id: number, api: ApiName, fields: Struct, minVersion?: number, pieces?: Pieces): Promise<Fields> {
    const endpoint = this.shared.nodes.get(id);
    if (!endpoint) return Promise.reject(gone(id));
    return this.through({ endpoint, id }, api, fields, this.signal, { minVersion, pieces });
  }

  /** milliseconds that a whole call may take */
  get timeout(): number {
    return this.options.context.timeout();
  }

  /** milliseconds for one of several brokers, so that there is time left for the answers of the others */
  get nodeTimeout(): number {
    return this.timeout * NODE_SHARE;
  }

  /** milliseconds until this call times out */
  get timeLeft(): number {
    return this.startedAt + this.timeout - performance.now();
  }

  /** milliseconds that this call may still spend on retries, so that it can report their cause before it times out */
  get retryTime(): number {
    return this.startedAt + this.timeout * RETRY_SHARE - performance.now();
  }

  getThrottle(id: number): Throttle {
    const throttle = this.shared.throttles.get(id) ?? new Throttle();
    this.shared.throttles.set(id, throttle);
    return throttle;
  }

  /**
   * Runs one call per broker, each with its own deadline, so that a dead broker only costs its own answer.
   * @param brokerTimeout milliseconds for one broker
   */
  async each<T>(
    ids: Iterable<number>,
    call: (id: number, cluster: Cluster) => Promise<T>,
    brokerTimeout: (id: number) => number = () => this.nodeTimeout,
  ): Promise<BrokerResponses<T>> {
    const responses = new Map<number, T>();
    const failures = new Map<number, Failure>();
    const one = async (id: number) => {
      try {
        const response = withDeadline(brokerName(this, id), brokerTimeout(id), this.signal, (inner) =>
          call(id, this.with(inner)),
        );
        responses.set(id, await response);
      } catch (error) {
        if (this.signal.aborted || !isFailure(error)) throw error;
        failures.set(id, error);
      }
    };
    await Promise.all([...ids].map(one));
    return { responses, failures };
  }

  /** The versions of an API that a connected broker supports. */
  versions(api: ApiName): VersionRange | undefined {
    return [...this.shared.links.values()].find((link) => link.isReady)?.versions(api);
  }

  /** The versions of an API that one broker supports; undefined if there are none or it is not connected. */
  supportedVersions(id: number, api: ApiName): VersionRange | undefined {
    return this.findLink(id)?.versions(api);
  }

  /** milliseconds since 1970 when the connection to a broker was opened; absent if there is none */
  readySince(id: number): number | undefined {
    return this.findLink(id)?.readySince;
  }

  close(): void {
    this.shared.closed = true;
    for (const link of this.shared.links.values()) link.close();
    this.shared.links.clear();
  }

  /** If the connection ends during a request that only reads, it is sent once more: brokers close idle connections. */
  private async through(
    candidate: Candidate,
    api: ApiName,
    fields: Struct,
    signal: AbortSignal,
    options: RequestOptions,
  ) {
    try {
      return await this.link(candidate).request(api, fields, signal, options);
    } catch (error) {
      if (signal.aborted || this.shared.closed || !hasCode(error, "closed") || mayEdit(api, this.options.permit))
        throw error;
      this.options.context.log(`${api}: connection closed, asking again`);
      return this.link(candidate).request(api, fields, signal, options);
    }
  }

  /**
   * The brokers to try for a request that any of them can answer: connected ones first, then announced ones, then those
   * of the profile.
   */
  private candidates(): readonly Candidate[] {
    const announced: Candidate[] = [...this.shared.nodes].map(([id, endpoint]) => ({ endpoint, id }));
    const bootstrap: Candidate[] = this.options.bootstrap.map((endpoint) => ({ endpoint }));
    const candidates = new Map<string, Candidate>();
    for (const candidate of this.shared.origin?.candidates() ?? [...announced, ...bootstrap]) {
      const key = formatHostPort(this.dialled(candidate.endpoint));
      if (!candidates.has(key)) candidates.set(key, candidate);
    }
    const isReady = (key: string) => this.shared.links.get(key)?.isReady === true;
    const sorted = [...candidates].sort(([one], [other]) => Number(isReady(other)) - Number(isReady(one)));
    return sorted.map(([, candidate]) => candidate);
  }

  private findLink(id: number): Link | undefined {
    const endpoint = this.shared.nodes.get(id);
    return endpoint && this.shared.links.get(formatHostPort(this.dialled(endpoint)));
  }

  private link({ endpoint, id }: Candidate): Link {
    const dialled = this.dialled(endpoint);
    const address = formatHostPort(dialled);
    const known = this.shared.links.get(address);
    if (known && !known.ended) return known;
    if (known?.readySince !== undefined) this.shared.responded.add(address);
    const broker = brokerAt(address, id === undefined ? undefined : { id, address: formatHostPort(endpoint) });
    const { tls, sasl } = this.options.security;
    const link = new Link({
      destination: { host: dialled.host, port: dialled.port, originalHost: endpoint.host, tls },
      dial: this.options.context.dial,
      broker: { ...broker, hasResponded: this.shared.responded.has(address) },
      sasl,
      timeout: this.options.context.timeout(),
      sent: this.options.context.sent,
      permit: this.options.permit,
    });
    if (this.shared.closed) link.close();
    else this.shared.links.set(address, link);
    return link;
  }

  private dialled(endpoint: HostPort): HostPort {
    return mapHostPort(endpoint, this.options.hostMap);
  }
}

interface Candidate {
  readonly endpoint: HostPort;
  readonly id?: number;
}

/** Share of the whole timeout for one of several brokers. */
const NODE_SHARE = 0.6;
const RETRY_SHARE = 0.4;

function gone(id: number): Failure {
  return new Failure({
    code: "unavailable",
    what: text("Kafka broker {0} is not part of the cluster at the moment.", id),
    fix: text("Check that it is running."),
  });
}

/**
 * A broker as named in failures.
 * @param hostPort `host:port` of the connection
 * @param announced what the cluster says about it; absent for an address of the profile
 */
export function brokerAt(
  hostPort: string,
  announced?: { readonly id: number; readonly address: string },
): DialledBroker {
  if (!announced) return { server: text("Kafka at {0}", hostPort), hostPort, fields: BROKERS_FIELDS };
  const server = text("Kafka broker {0} at {1}", announced.id, hostPort);
  return { server, hostPort, announced: announced.address, fields: ANNOUNCED_FIELDS };
}

export function brokerName(cluster: Pick<Cluster, "announcedAddress">, id: number): Message {
  const address = cluster.announcedAddress(id);
  return address ? brokerAt(address, { id, address }).server : text("Kafka broker {0}", id);
}

/** Failures for which no other broker is asked: a wrong password must not be tried on all of them. */
const FINAL: ReadonlySet<string> = new Set(["authentication", "denied", "forbidden", "cancelled"]);

/**
 * Asks one candidate after the other until one answers. The next one is asked if the last one has failed, or has not
 * answered within `staggerMs` ms. Rejects with the first failure if all fail. The requests that are no longer needed
 * are aborted.
 */
export async function firstResponse<T>(
  attempts: readonly ((signal: AbortSignal) => Promise<T>)[],
  staggerMs: number,
  signal: AbortSignal,
): Promise<T> {
  const over = new AbortController();
  const inner = AbortSignal.any([signal, over.signal]);
  try {
    return await new Promise<T>((resolve, reject) => {
      let next = 0;
      let running = 0;
      let first: unknown;
      let timer: NodeJS.Timeout | undefined;
      const start = () => {
        clearTimeout(timer);
        const attempt = attempts[next++];
        if (!attempt) {
          if (!running) reject(first ?? nobody());
          return;
        }
        running++;
        if (next < attempts.length) timer = setTimeout(start, staggerMs);
        attempt(inner).then(
          (value) => {
            clearTimeout(timer);
            resolve(value);
          },
          (error) => {
            running--;
            first ??= error;
            if (inner.aborted || !isFailure(error) || FINAL.has(error.code)) {
              clearTimeout(timer);
              reject(error);
            } else start();
          },
        );
      };
      start();
    });
  } finally {
    over.abort();
  }
}

const nobody = () => new Failure({ code: "unavailable", what: text("No brokers are known for this cluster.") });
