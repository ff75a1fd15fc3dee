import { getOrCreate } from "../../../core/collections/group-by";
import type { ValueDecoder } from "../../../core/contract/decoding";
import { type Failure, isFailure, orFailure } from "../../../core/failure";
import { QueueReader } from "../../../core/frameworks/job-queues/queue-reader";
import type { JobDatabase, RedisClient } from "../../../core/frameworks/job-queues/store";
import { NAMELESS_FORMATS } from "../../../core/values/decoded";
import { DocumentDecoder } from "../../kit/decoded-value";
import { listClients } from "../client/client-list";
import type { Opened } from "../client/connect";
import { isLost, Permissions } from "../client/refusals";
import { arrayIn, numberIn } from "../client/replies";
import { RESCAN_MS } from "../keys/scan-rounds";
import { BoundedReads, ReadHistory } from "./bounded-reads";

/**
 * Bytes that one reader keeps of all its responses.
 * @limit Servers | Jobs that a refresh reads in one database | {size}. Beyond that, a queue shows only how many jobs
 * wait.
 */
export const MAX_READ_BYTES = 32 * 1024 * 1024;
/**
 * Bytes of one response in a refresh.
 * @limit Servers | Jobs that a refresh reads in one response | {size}. Beyond that, a queue shows only how many jobs
 * wait.
 */
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;

export interface ReaderOptions {
  readonly maxResponse?: number;
  /** Whether a failed read counts as that of a missing key. */
  excuse?(failure: Failure): boolean;
}

/** Gives job libraries their access to the databases of a connection. */
export class JobDatabases {
  private readonly permissions = new Permissions();
  private readonly histories = new Map<number, ReadHistory>();
  /** Milliseconds that the server's clock is ahead of ours. */
  private clockOffset = 0;
  private renewAt = 0;

  constructor(
    private readonly opened: Opened,
    private readonly decoder: ValueDecoder,
  ) {}

  /** A reader for one call. */
  async open(db: number, signal: AbortSignal, options: ReaderOptions = {}): Promise<QueueReader> {
    if (performance.now() >= this.renewAt) await this.renew(signal);
    const { maxResponse = MAX_RESPONSE_BYTES, excuse } = options;
    const history = getOrCreate(this.histories, db, () => new ReadHistory());
    const reads = new BoundedReads(this.opened.deployment, db, history, { maxResponse, room: MAX_READ_BYTES }, signal);
    return new QueueReader({
      db,
      now: Date.now() + this.clockOffset,
      clockOffset: this.clockOffset,
      async read(commands) {
        const responses = await reads.read(commands);
        if (!excuse) return responses;
        const toMissing = (at: number) => (commands[at]?.[0] === "TYPE" ? "none" : null);
        return responses.map((response, at) => (isFailure(response) && excuse(response) ? toMissing(at) : response));
      },
      listClients: () => reads.inTurn(() => this.listClients(signal)),
      decode: this.createDecode(signal),
    });
  }

  /** Forgets refusals and sizes, and compares the clocks. Without TIME, ours counts. */
  private async renew(signal: AbortSignal): Promise<void> {
    const { deployment, home } = this.opened;
    const nodes = await deployment.nodes(signal);
    const node = this.permissions.may("time") ? nodes.find(({ away }) => !away) : undefined;
    const sentAt = Date.now();
    const outcome = await node?.callAmong(nodes.length, home, ["TIME"], signal).catch(orFailure(signal));
    const time = isLost(outcome) ? undefined : this.permissions.learn("time", outcome, arrayIn);
    if (time) {
      const at = numberIn(time[0]) * 1_000 + Math.floor(numberIn(time[1]) / 1_000);
      // A time between request and response shows no difference.
      this.clockOffset = at - Math.min(Math.max(at, sentAt), Date.now());
    }
    this.histories.clear();
    this.renewAt = performance.now() + RESCAN_MS;
  }

  private async listClients(signal: AbortSignal): Promise<readonly RedisClient[] | undefined> {
    const nodes = await this.opened.deployment.nodes(signal);
    if (nodes.length > 1 && nodes.some(({ away }) => away)) return undefined;
    const clients = await listClients(this.opened, this.permissions, signal).catch(orFailure(signal));
    if (isFailure(clients)) return undefined;
    return clients?.map((fields) => ({
      name: fields.get("name") ?? "",
      address: fields.get("addr") ?? "",
      node: fields.get("node") ?? "",
      db: Number(fields.get("db") ?? 0),
      command: fields.get("cmd") ?? "",
    }));
  }

  /** The jobs of a page share one budget. What is guessed or has no field names stays bytes, which a mask withholds. */
  private createDecode(signal: AbortSignal): JobDatabase["decode"] {
    const decoder = new DocumentDecoder(this.decoder, signal);
    return async (bytes, name, as) => {
      const { value, format, chosen, problems } = await decoder.decode(
        bytes,
        { name, role: "value", isCached: true },
        as,
      );
      return chosen === "guess" || format.some((one) => NAMELESS_FORMATS.includes(one)) || (as && problems?.length)
        ? bytes
        : value;
    };
  }
}
