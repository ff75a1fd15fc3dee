// One session of Spark Connect. The messages are those of Spark's `base.proto`.

import { randomUUID } from "node:crypto";
import { ConnectError } from "@connectrpc/connect";
import { combineSignals, getLastActivity, noteActivity } from "../../../core/activity";
import type { Server } from "../../../core/contract/server";
import type { SparkField, SparkProgress, SparkRelation, SparkSession } from "../../../core/contract/spark";
import type { SessionContext } from "../../../core/contract/system";
import { endable, withDeadline, withTimeLimit } from "../../../core/deadline";
import { Failure, isFailure } from "../../../core/failure";
import { fetchSecret } from "../../../core/secrets/known-secrets";
import { type Message, text } from "../../../core/text";
import { formatHostPort, isLoopback } from "../../kit/fields";
import type { SparkMethod } from "../allowed";
import type { SparkAddress } from "./address";
import { Channel } from "./channel";
import { encodePlan } from "./encode-plan";
import { toSparkFailure } from "./failures";
import { Fields, integer, message, string } from "./protobuf";
import { ResultRows } from "./result-rows";
import { readFields } from "./schema";

const CLIENT_NAME = "cluster-observer";
const INTERRUPT_ALL = 1;
const TIME_ZONE = "spark.sql.session.timeZone";
/** How often a call that waits for a job checks that the server still responds. gRPC servers forbid frequent pings. */
const CHECK_INTERVAL_MS = 5_000;
/** A gateway may fail one check, as during a reload. */
const MIN_FAILED_CHECKS = 2;
/** The field `server_side_session_id` in the responses of `AnalyzePlan` and `ExecutePlan`. Spark 3.5 has none. */
const SERVER_SESSION_FIELD = 15;
/** How long `close` waits for the server, since a command line waits with it. */
const MAX_CLOSE_MS = 3_000;

export interface SparkOptions {
  readonly address: SparkAddress;
  readonly server: Server;
  /** The name under which Spark lists the session, if the address has none. It is not a login. */
  readonly user: string | undefined;
  readonly context: Pick<SessionContext, "dial" | "secret" | "timeout" | "sent">;
}

export async function openSparkSession(
  options: SparkOptions,
  settings: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<SparkSession> {
  const { address, server, context } = options;
  const name = text("Spark at {0}", formatHostPort(address));
  const token = await fetchSecret(context, "sparkToken");
  if (token && !address.usesTls && !isLoopback(address.host))
    throw new Failure({
      code: "invalid",
      what: text("The token is not sent to {0} without TLS.", name),
      fix: text("Add {0} to the field “spark”, or remove the token.", "/;use_ssl=true"),
      field: "spark",
    });
  const dial = (outer: AbortSignal) =>
    withDeadline(name, context.timeout(), outer, (inner) => context.dial(server, inner));
  const socket = await dial(signal).catch((error: unknown) =>
    Promise.reject(toSparkFailure(error, name, server.fields)),
  );
  const origin = `${address.usesTls ? "https" : "http"}://${formatHostPort(address)}`;
  const headers = { ...address.headers, ...(token && { authorization: `Bearer ${token.trim()}` }) };
  const session = new Session(new Channel(socket, dial, origin, headers, context.sent), name, options);
  try {
    await session.begin(settings, signal);
    return session;
  } catch (error) {
    await session.close();
    throw error;
  }
}

class Session implements SparkSession {
  version = "";
  /** The fields with which every request begins: the session's ID, and the user. */
  private readonly identity: readonly Uint8Array[];
  /** True once a call was given up, whose job may still be running. */
  private mayHaveJob = false;
  private serverSession = "";

  constructor(
    private readonly channel: Channel,
    readonly name: Message,
    private readonly options: SparkOptions,
  ) {
    const user = options.address.user ?? options.user ?? CLIENT_NAME;
    this.identity = [string(1, randomUUID()), message(2, string(1, user))];
  }

  async begin(settings: Readonly<Record<string, string>>, signal: AbortSignal): Promise<void> {
    const pairs = Object.entries(settings).map(([key, value]) => message(1, string(1, key), string(2, value)));
    [this.version] = await Promise.all([this.readVersion(signal), this.configure(message(1, pairs), signal)]);
  }

  async readSchema(relation: SparkRelation, signal: AbortSignal): Promise<readonly SparkField[]> {
    let fields: readonly SparkField[] = [];
    const request = message(4, message(1, encodePlan(relation)));
    await this.waitFor("AnalyzePlan", [request], signal, (response) => {
      fields = readFields(response.message(2).message(1));
    });
    return fields;
  }

  async run(relation: SparkRelation, signal: AbortSignal, onProgress?: (progress: SparkProgress) => void) {
    const result = new ResultRows(this.name);
    await this.waitFor(
      "ExecutePlan",
      [message(3, encodePlan(relation)), string(4, CLIENT_NAME)],
      signal,
      (response) => {
        const batch = response.message(2).bytes(2);
        if (batch) result.add(batch);
        const stages = response.message(18).messages(1);
        const add = (field: number) => stages.reduce((sum, stage) => sum + stage.number(field), 0);
        if (stages.length > 0) onProgress?.({ tasks: add(2), done: add(3) });
      },
    );
    return result.rows;
  }

  async useMachineZone(signal: AbortSignal): Promise<string> {
    await this.configure(message(6, string(1, TIME_ZONE)), signal);
    return (await this.configure(message(2, string(1, TIME_ZONE)), signal)).message(2).string(2);
  }

  async close(): Promise<void> {
    const tell = (method: SparkMethod, request: readonly Uint8Array[], signal: AbortSignal) =>
      this.send(method, request, signal, () => {}).catch(() => {});
    const release = async (signal: AbortSignal) => {
      if (this.mayHaveJob) await tell("Interrupt", [integer(4, INTERRUPT_ALL)], signal);
      // Spark 3.5 has no such call, and forgets a session after an hour.
      if (Number.parseInt(this.version, 10) >= 4) await tell("ReleaseSession", [], signal);
    };
    await withTimeLimit(this.name, MAX_CLOSE_MS, new AbortController().signal, release).catch(() => {});
    this.channel.close();
  }

  private async readVersion(signal: AbortSignal): Promise<string> {
    return (await this.ask("AnalyzePlan", message(10), signal)).message(8).string(1);
  }

  private configure(operation: Uint8Array, signal: AbortSignal): Promise<Fields> {
    return this.ask("Config", message(3, operation), signal);
  }

  /** Makes a call that the server answers at once. */
  private async ask(method: SparkMethod, request: Uint8Array, signal: AbortSignal): Promise<Fields> {
    let answer = new Fields();
    await withDeadline(this.name, this.options.context.timeout(), signal, (inner) =>
      this.send(method, [request], inner, (response) => {
        answer = response;
      }),
    );
    return answer;
  }

  /** Makes a call that may wait for a job. Spark 3.5 is silent meanwhile, so the deadline is that of other calls. */
  private async waitFor(
    method: SparkMethod,
    request: readonly Uint8Array[],
    signal: AbortSignal,
    take: (response: Fields) => void,
  ): Promise<void> {
    let jobSignal = signal;
    const watch = (stop: (failure: Failure) => void, inner: AbortSignal) => {
      // The activity of this signal is the job's alone, without that of the checks.
      jobSignal = combineSignals(inner);
      return this.watchJob(jobSignal, inner, stop);
    };
    const noteJob = () => {
      this.mayHaveJob = true;
    };
    // `close` may be called before this call has seen the abort.
    signal.addEventListener("abort", noteJob);
    try {
      await endable(this.name, signal, () => this.send(method, request, jobSignal, take), watch);
    } catch (error) {
      noteJob();
      throw error;
    } finally {
      signal.removeEventListener("abort", noteJob);
    }
  }

  /** A job is lost only if it has been silent for the timeout, and the checks have failed meanwhile. */
  private watchJob(job: AbortSignal, signal: AbortSignal, stop: (failure: Failure) => void): () => void {
    let checkedAt = performance.now();
    let failures: number[] = [];
    const pass = () => {
      checkedAt = performance.now();
      noteActivity(signal);
    };
    const fail = (error: unknown) => {
      const now = performance.now();
      const aliveAt = Math.max(checkedAt, getLastActivity(job));
      failures = [...failures.filter((at) => at > aliveAt), now];
      const isLost = failures.length >= MIN_FAILED_CHECKS && now - aliveAt >= this.options.context.timeout();
      if (isLost && isFailure(error)) stop(error);
    };
    const timer = setInterval(() => this.readVersion(signal).then(pass, fail), CHECK_INTERVAL_MS);
    return () => clearInterval(timer);
  }

  /** A server that does not know our session creates a new one, which lacks our settings and would answer differently. */
  private checkServerSession(response: Fields): void {
    const id = response.string(SERVER_SESSION_FIELD);
    this.serverSession ||= id;
    if (!id || id === this.serverSession) return;
    throw new Failure({
      code: "closed",
      what: text("{0} has lost the session, as after a restart.", this.name),
      fix: text("Run the query again."),
    });
  }

  private async send(
    method: SparkMethod,
    request: readonly Uint8Array[],
    signal: AbortSignal,
    take: (response: Fields) => void,
  ): Promise<void> {
    const read = (bytes: Uint8Array) => {
      try {
        const response = new Fields(bytes);
        if (method === "AnalyzePlan" || method === "ExecutePlan") this.checkServerSession(response);
        take(response);
      } catch (error) {
        if (isFailure(error)) throw error;
        throw new ConnectError(error instanceof Error ? error.message : "");
      }
    };
    try {
      await this.channel.call(method, Buffer.concat([...this.identity, ...request]), read, signal);
    } catch (error) {
      const causes = method === "FetchErrorDetails" ? [] : await this.fetchCauses(error, signal).catch(() => []);
      throw toSparkFailure(error, this.name, this.options.server.fields, causes);
    }
  }

  /** The messages of an error and its causes. The call's own status has only the first, such as "Failed merging schemas:". */
  private async fetchCauses(error: unknown, signal: AbortSignal): Promise<readonly string[]> {
    const [info] = error instanceof ConnectError ? error.details : [];
    if (!(info?.value instanceof Uint8Array)) return [];
    // The `errorId` is in the metadata of a `google.rpc.ErrorInfo`. Spark 3.5 sends none.
    const metadata = new Fields(info.value).messages(3);
    const id = metadata.find((entry) => entry.string(1) === "errorId")?.string(2);
    if (!id) return [];
    return (await this.ask("FetchErrorDetails", string(3, id), signal)).messages(2).map((cause) => cause.string(2));
  }
}
