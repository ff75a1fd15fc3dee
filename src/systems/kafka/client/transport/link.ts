import { noteActivity } from "../../../../core/activity";
import type { SessionContext } from "../../../../core/contract/system";
import { abortFailure } from "../../../../core/deadline";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { assertAllowed } from "../../allowed";
import { type Circumstances, connectionFailure, type DialledBroker } from "../failures";
import { ByteReader, decode, decodeInPieces, type Pieces } from "../protocol/decode";
import { ByteWriter, encode } from "../protocol/encode";
import { LoginError, SocketClosedError } from "../protocol/errors";
import { type Api, type ApiName, api, commonVersion, Fields, type Struct } from "../protocol/schema";
import { type BrokerTransport, type BrokerTransportOptions, type Message, openTransport } from "./kafkajs";

export interface LinkOptions extends Omit<BrokerTransportOptions, "largest" | "onSecured" | "onHeard" | "onClosed"> {
  readonly broker: DialledBroker;
  readonly rejectedLogins?: SessionContext["rejectedLogins"];
}

/** One of the two sockets of a link. */
export type Channel = Message<unknown>["channel"];

export const chooseChannel = (name: ApiName): Channel => (name === "Fetch" ? 1 : 0);

export interface RequestOptions {
  /** absent: the usual one for the request */
  readonly channel?: Channel;
  /** the lowest version that can be used */
  readonly minVersion?: number;
  readonly maxVersion?: number;
  /** a list of a large answer that is processed item by item */
  readonly pieces?: Pieces;
}

/**
 * largest answer in bytes
 * @limit Servers | A response of Kafka | {size}
 */
const MAX_RESPONSE_BYTES = 64 * 1024 * 1024;
/** milliseconds without data after which a connection with a cancelled request counts as dead */
const SILENCE = 2_000;
/** largest number of milliseconds for which a broker may throttle us */
const MAX_THROTTLE_MS = 10_000;

/** The connections to one broker. A link is never reopened: after an error, a new one replaces it. */
export class Link {
  private readonly wire: BrokerTransport;
  private stage: Circumstances["stage"] = "connecting";
  private connecting?: Promise<void>;
  private closedBy?: { readonly reason: unknown };
  private waiting = 0;
  private heardAt = 0;
  /** milliseconds since 1970 when the link was ready */
  readySince?: number;

  constructor(private readonly options: LinkOptions) {
    this.wire = openTransport({
      ...options,
      largest: MAX_RESPONSE_BYTES,
      onSecured: () => {
        if (this.stage === "connecting") this.stage = "secured";
      },
      onHeard: () => {
        this.heardAt = Date.now();
      },
      onClosed: (reason) => this.close(reason),
    });
  }

  get ended(): boolean {
    return this.closedBy !== undefined;
  }

  get isReady(): boolean {
    return this.readySince !== undefined && !this.ended;
  }

  /** The versions of an API that the broker supports; undefined before the link is ready, or if there are none. */
  versions(name: ApiName) {
    return this.wire.versions()[api(name).key];
  }

  /**
   * Sends an allowed request in the highest version that both sides support. All requests to a broker go through this
   * method.
   */
  async request(name: ApiName, fields: Struct, signal: AbortSignal, options: RequestOptions = {}): Promise<Fields> {
    assertAllowed(name, fields, this.options.permit);
    await this.whileWanted(signal, () => this.ready(signal));
    const message = () => this.message(api(name), fields, options, signal);
    const response = await this.whileWanted(signal, () => this.wire.send(message(), signal));
    this.stage = "answered";
    return response;
  }

  close(reason: unknown = new SocketClosedError(true)): void {
    if (this.closedBy) return;
    this.closedBy = { reason };
    this.wire.destroy(reason instanceof Error ? reason : new SocketClosedError(true));
  }

  private get loginName(): string {
    const { host, port } = this.options.destination;
    return `${host}:${port}`;
  }

  private async ready(signal: AbortSignal): Promise<void> {
    if (!this.connecting) this.options.rejectedLogins?.assertAllowed(this.loginName);
    this.connecting ??= this.wire.connect().then(() => {
      this.stage = "established";
      this.readySince = Date.now();
      noteActivity(signal);
    });
    return this.connecting;
  }

  private message(
    api: Api,
    fields: Struct,
    { minVersion, maxVersion, pieces, channel = chooseChannel(api.name) }: RequestOptions,
    signal: AbortSignal,
  ): Message<Fields> {
    const version = commonVersion(api, this.versions(api.name), minVersion, maxVersion);
    if (version === undefined) {
      throw new Failure({
        code: "unsupported",
        what: text(
          "{0} does not support the required version of the {1} request.",
          this.options.broker.server,
          api.name,
        ),
        fix: text(
          "Check that the port is a broker's, not a controller's. Otherwise the broker is too old, or is not Apache Kafka.",
        ),
      });
    }
    const layout = { version, flexible: version >= api.flexible };
    const header = new ByteWriter();
    // The header of a flexible request ends with tagged fields; there are none.
    if (layout.flexible) header.unsignedVarint(0);
    return {
      name: api.name,
      key: api.key,
      version,
      body: Buffer.concat([header.bytes, encode(api.request, fields, layout)]),
      // The answer to ApiVersions has the old header in all versions, so that every client can read it.
      async decode(response) {
        const bytes = layout.flexible && api.name !== "ApiVersions" ? body(response) : response;
        if (!pieces) return new Fields(decode(api.response, bytes, layout));
        return new Fields(await decodeInPieces(api.response, bytes, layout, pieces, signal));
      },
      throttle: (response) => Math.min(MAX_THROTTLE_MS, response.number("throttleTimeMs", 0)),
      channel,
    };
  }

  /** Ends the wait when `signal` is aborted. Closes the connection if nobody else waits for it, or if it is silent. */
  private async whileWanted<T>(signal: AbortSignal, call: () => Promise<T>): Promise<T> {
    if (signal.aborted) throw this.abandoned(signal);
    const begin = Date.now();
    let stop = () => {};
    const aborted = new Promise<never>((_, reject) => {
      stop = () => reject(this.abandoned(signal));
      signal.addEventListener("abort", stop, { once: true });
    });
    this.waiting++;
    try {
      return await Promise.race([call(), aborted]);
    } catch (error) {
      if (signal.aborted) {
        const silent = Date.now() - Math.max(begin, this.heardAt) >= SILENCE;
        if (this.waiting === 1 || silent) this.close();
        throw this.abandoned(signal);
      }
      throw this.failure(error);
    } finally {
      this.waiting--;
      signal.removeEventListener("abort", stop);
      aborted.catch(() => {});
    }
  }

  private abandoned(signal: AbortSignal): Failure {
    return abortFailure(signal, this.options.broker.server);
  }

  private failure(error: unknown): Failure {
    const { stage, options } = this;
    const { destination, sasl } = options;
    const at = { stage, ssl: destination.tls !== undefined, sasl: sasl !== undefined, advice: sasl?.advice };
    const failure = connectionFailure(
      this.closedBy && !isRefusal(error) ? this.closedBy.reason : error,
      options.broker,
      at,
    );
    // A link that never became ready, or whose peer does not speak Kafka, must not be reused.
    if (this.readySince === undefined || failure.code === "protocol") this.close(error);
    options.rejectedLogins?.record(this.loginName, failure);
    return failure;
  }
}

/** A login that the broker has refused. The broker also closes the connection, but that error would say less. */
const isRefusal = (error: unknown): boolean =>
  error instanceof LoginError || (error instanceof Error && /SASL/.test(error.name) && !/connect/i.test(error.message));

/** The answer after the tagged fields of its header. */
function body(response: Buffer): Buffer {
  const reader = new ByteReader(response);
  for (let left = reader.plausible(reader.unsignedVarint()); left > 0; left--) {
    reader.unsignedVarint();
    reader.slice(reader.unsignedVarint());
  }
  return response.subarray(reader.offset);
}
