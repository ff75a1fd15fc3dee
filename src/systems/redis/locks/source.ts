import { type Address, child, root } from "../../../core/address";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { ActionResult, ExtendPlan, Guard, LockActions, ReleasePlan } from "../../../core/contract/lock-actions";
import type { FeedSink, LockFeed } from "../../../core/contract/lock-feed";
import {
  type DiscoverRequest,
  type Discovery,
  type LockName,
  type LockRequest,
  type LockSample,
  type LockSettings,
  type LockSource,
  MAX_SAMPLED_VALUE_BYTES,
  type Master,
  type Notice,
} from "../../../core/contract/locks";
import type { Access, Connection, SessionContext, Values } from "../../../core/contract/system";
import { Failure, hasCode, isFailure, isOutcomeUnknown, orFailure } from "../../../core/failure";
import { mentionsLockOrLease } from "../../../core/frameworks/lock-names";
import { readLockSettings } from "../../../core/input/lock-settings";
import { globber } from "../../../core/names/matcher";
import { count, text } from "../../../core/text";
import { decodedLine } from "../../../core/values/decoded-json";
import { isAsWritten, mayBeEncoded, UNDECODED } from "../../kit/decoded-value";
import type { ByteList } from "../../kit/names/byte-list";
import { keyValue } from "../../kit/names/name-address";
import { allowLooking } from "../allowed";
import { type Opened, openDeployment, withMaster } from "../client/connect";
import { databaseIn, serverIn } from "../client/servers";
import type { SharedPages } from "../keys/shared-pages";
import { parseTarget } from "../keys/target";
import { allowLockChanges } from "../permits/edits";
import { extendAt, type Result, releaseAt, SCRIPTS } from "./changes";
import { discoverNames, MAX_DATABASES } from "./discovery";
import { wantedEntry } from "./entry-reader";
import { RedisLockFeed } from "./feed/feed";
import { type LockServer, listenAt } from "./listening";
import { LockMaster } from "./master";

/** Timeout in milliseconds for one request to one master, so that a hanging one does not delay the others. */
const TIMEOUT_MS = 5_000;

/** The locks of a Redis connection: on its own server, or on the masters that its profile names. */
export class RedisLocks implements LockSource {
  readonly settings: LockSettings;
  readonly masters: readonly Master[];
  readonly database: string;
  readonly canMatch = true;
  readonly actions?: RedisLockActions;
  private readonly patterns: readonly ((key: Buffer) => boolean)[];
  private readonly lockMasters: readonly LockMaster[];
  private readonly targets: readonly LockServer[];
  /** the databases that the URLs of the masters name */
  private readonly homes: ReadonlySet<number>;
  private readonly closed = new AbortController();

  constructor(
    private readonly connection: Connection,
    private readonly context: SessionContext,
    private readonly decoder: ValueDecoder = UNDECODED,
    private readonly pages?: SharedPages,
  ) {
    this.settings = readLockSettings(connection.values);
    this.patterns = this.settings.patterns.map((pattern) => globber(Buffer.from(pattern)));
    const targets = listLockServers(connection.values, this.settings.masters);
    this.lockMasters = targets.map(
      ({ id, values }) =>
        new LockMaster(id, (lost, signal) =>
          openDeployment(values, ownContext(context, lost), signal, undefined, undefined, MAX_DATABASES),
        ),
    );
    this.targets = targets;
    const own = serverIn(String(connection.values.url ?? ""));
    this.masters = targets.map(({ id, values }) => ({ id, isOwn: serverIn(String(values.url)) === own }));
    this.homes = new Set(targets.map(({ values }) => databaseIn(String(values.url ?? ""))));
    this.database = `${[...this.homes][0] ?? 0}`;
    const { access } = connection.profile;
    const inner = ownContext(context, () => {});
    if (access === "edit") this.actions = new RedisLockActions(targets, inner, access);
  }

  async sample(request: LockRequest, signal: AbortSignal): Promise<LockSample> {
    const takenAt = Date.now();
    const wants = request.locks.flatMap(({ entries, database }) =>
      entries.map((entry, index) => wantedEntry(entry, database, index === 0)),
    );
    const told = await Promise.all(this.lockMasters.map((master) => master.sample(request, wants, signal)));
    const failures = told.flatMap(({ failure }) => failure ?? []);
    const [first] = failures;
    if (first && failures.length === told.length) throw allFailed(first, told.length);
    return {
      takenAt,
      masters: told.map(({ sample }) => sample),
      missing: told.flatMap(({ missing }) => missing),
    };
  }

  async discover(request: DiscoverRequest, signal: AbortSignal): Promise<Discovery> {
    const allowsTrace = this.context.allowsTrace?.() ?? false;
    const told = await Promise.all(
      this.lockMasters.map((master) => master.databases(this.homes, allowsTrace, signal).catch(orFailure(signal))),
    );
    const failures = told.filter(isFailure);
    const [first] = failures;
    if (first && failures.length === told.length) throw allFailed(first, failures.length);
    const servers = told.flatMap((servers) => (isFailure(servers) ? [] : servers));
    return discoverNames(servers, failures.length, { ...request, pages: this.pages, home: this.database }, signal);
  }

  async decode(name: Uint8Array, value: Uint8Array, signal: AbortSignal): Promise<string | undefined> {
    const source = keyValue(name);
    if (!mayBeEncoded(value, source, this.decoder)) return undefined;
    const decoding = await this.decoder.decode(value, source, signal);
    // Random tokens can pass for a format.
    if (isAsWritten(decoding) || decoding.chosen === "guess" || decoding.value instanceof Uint8Array) return undefined;
    return typeof decoding.value === "string" ? decoding.value : decodedLine(decoding.value, MAX_SAMPLED_VALUE_BYTES);
  }

  listen(lock: LockName, listener: (notice: Notice) => void, signal: AbortSignal): Promise<readonly Notice["what"][]> {
    const context = ownContext(this.context, () => {});
    return listenAt(this.targets, context, { lock, listener }, signal);
  }

  async record(sink: FeedSink, signal: AbortSignal): Promise<LockFeed> {
    const feed = new RedisLockFeed(this.targets, this.context, sink);
    const failure = await feed.start(signal, this.closed.signal);
    if (failure) throw allFailed(failure, this.targets.length);
    return feed;
  }

  /**
   * Keeps the idle time of a key that may be a lock and is about to be opened. Reading it would otherwise make a
   * forgotten lock look new.
   */
  async beforeOpening(opened: Opened, address: Address, signal: AbortSignal): Promise<void> {
    const target = parseTarget(address);
    if (target?.kind === "key" && !opened.noTouch && this.mayBeLock(target.key.toString("latin1")))
      await this.keepIdleTimes(opened, target.db, [target.key], signal);
  }

  /** Like `beforeOpening`, for the keys of a search or a mark. */
  async beforeReading(opened: Opened, db: number, keys: ByteList, signal: AbortSignal): Promise<void> {
    if (opened.noTouch) return;
    const names: Buffer[] = [];
    for (let at = 0; at < keys.length; at++)
      if (this.mayBeLock(keys.bytes.toString("latin1", keys.start(at), keys.end(at)))) names.push(keys.at(at));
    if (names.length) await this.keepIdleTimes(opened, db, names, signal);
  }

  /** @param name one character for each byte */
  private mayBeLock(name: string): boolean {
    return mentionsLockOrLease(name) || this.patterns.some((fits) => fits(Buffer.from(name, "latin1")));
  }

  private async keepIdleTimes(
    opened: Opened,
    db: number,
    names: readonly Buffer[],
    signal: AbortSignal,
  ): Promise<void> {
    const own = this.lockMasters[this.masters.findIndex(({ isOwn }) => isOwn)];
    // The read that follows reports a failure.
    const locks = own ? await own.keepIdleTimes(opened, db, names, signal).catch(orFailure(signal)) : [];
    if (!isFailure(locks)) for (const lock of locks) this.context.rememberLock?.({ ...lock, database: `${db}` });
  }

  address(name: Uint8Array, database = this.database): Address {
    return child(root(this.connection.profile.id, this.connection.name), database, name);
  }

  close(): void {
    this.closed.abort();
    for (const master of this.lockMasters) master.close();
  }
}

/** The servers with the locks: the masters that the profile names, or the connection's own server. */
function listLockServers(values: Values, masters: readonly string[]): readonly LockServer[] {
  if (!masters.length) return [{ id: formatServerId(String(values.url ?? "")), values }];
  // Each master has its own URL, so Sentinels are not used.
  const { master: _, sentinels: __, ...own } = values;
  return masters.map((url) => ({ id: formatServerId(url), values: { ...own, url } }));
}

/** The server's address, with the database unless it is 0. */
function formatServerId(url: string): string {
  const db = databaseIn(url);
  return db > 0 ? `${serverIn(url)}/${db}` : serverIn(url);
}

/** Problems of a lock master do not affect the connection itself. */
const ownContext = (context: SessionContext, lost: () => void): SessionContext => ({
  ...context,
  timeout: () => Math.min(context.timeout() / 2, TIMEOUT_MS),
  lost,
});

function allFailed(first: Failure, masters: number): Failure {
  if (masters === 1) return first;
  return new Failure({
    code: first.code,
    what: text("None of the {0} lock masters could be read.", count(masters)),
    why: first.what,
    ...(first.fix ? { fix: first.fix } : {}),
  });
}

/**
 * Changes locks at a server. Each change opens its own connection, which alone may send the commands that compare and
 * change, and closes it afterwards.
 */
export class RedisLockActions implements LockActions {
  constructor(
    private readonly targets: readonly LockServer[],
    private readonly context: SessionContext,
    private readonly access: Access,
  ) {}

  release(plan: ReleasePlan, signal: AbortSignal): Promise<readonly ActionResult[]> {
    return this.everywhere(plan.at, signal, (opened, guard) => releaseAt(opened, guard, plan, signal));
  }

  extend(plan: ExtendPlan, signal: AbortSignal): Promise<readonly ActionResult[]> {
    if (!Number.isSafeInteger(plan.ttl) || plan.ttl <= 0) {
      throw new Failure({
        code: "invalid",
        what: text("The new time to live must be a whole number of milliseconds greater than 0."),
      });
    }
    return this.everywhere(plan.at, signal, (opened, guard) => extendAt(opened, guard, plan, signal));
  }

  private everywhere(
    at: ReleasePlan["at"],
    signal: AbortSignal,
    act: (opened: Opened, guard: Guard) => Promise<Result>,
  ): Promise<readonly ActionResult[]> {
    return Promise.all(
      at.map(async ({ master, guard }): Promise<ActionResult> => {
        let hasBegun = false;
        try {
          const result = await this.on(master, signal, (opened) => {
            hasBegun = true;
            return act(opened, guard);
          });
          if (result !== "notWoken") return { master, result };
          return {
            master,
            result: "done",
            why: text("It was released, but your user is not authorized to notify the waiters."),
          };
        } catch (error) {
          const failure = isFailure(error) && signal.aborted ? error : orFailure(signal)(error);
          // The key holds another type by now.
          if (hasCode(failure, "notFound")) return { master, result: "changed" };
          return {
            master,
            result: hasBegun && isOutcomeUnknown(failure) ? "unconfirmed" : "failed",
            why: failure.what,
          };
        }
      }),
    );
  }

  private async on<T>(master: string, signal: AbortSignal, act: (opened: Opened) => Promise<T>): Promise<T> {
    const target = this.targets.find(({ id }) => id === master);
    if (!target)
      throw new Failure({ code: "invalid", what: text("The profile does not list the master {0}.", master) });
    this.context.log(`change a lock at ${master}`);
    // In a profile that may only look, these connections can do no more than that either.
    const permits = () => (this.access === "edit" ? allowLockChanges(SCRIPTS) : allowLooking);
    return withMaster(target.values, this.context, permits, signal, act);
  }
}
