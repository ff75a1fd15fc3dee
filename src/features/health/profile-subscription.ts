import { type Address, root } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import { type Clock, systemClock } from "../../core/deadline";
import { Failure } from "../../core/failure";
import { isRejectedLogin } from "../../core/polling";
import type { MonitorState, SubscribeOptions, Subscription } from "../subscription";
import { healthAfter } from "./failed";
import { HEALTH_STATES, type HealthSnapshot } from "./snapshot";

export interface ProfileHealth {
  /** of the newest verdict */
  readonly takenAt: number;
  /** the worst first */
  readonly connections: readonly ConnectionHealth[];
}

export interface ConnectionHealth {
  readonly connection: Connection;
  /** absent until the first read has ended */
  readonly health?: HealthSnapshot;
}

interface ProfileSource {
  connections(): readonly Connection[];
  subscribe(connection: Address, options: SubscribeOptions<HealthSnapshot>): Subscription<HealthSnapshot>;
  /** Called when `connections` may have changed. Returns a function that removes the listener. */
  onDidChange(listener: () => void): () => void;
}

interface Member {
  readonly subscription: Subscription<HealthSnapshot>;
  health?: HealthSnapshot;
  failure?: Failure;
}

/** Max age of a verdict, when the panel is shown, for it to be presented as live. */
const MAX_AGE_MS = 30_000;

/** Joins the monitors of a profile's connections. Each reads at its own pace, so a dead server delays no other row. */
export class ProfileSubscription implements Subscription<ProfileHealth> {
  state: MonitorState<ProfileHealth> = { status: "waiting" };
  private readonly members = new Map<string, Member>();
  private readonly stopListening: () => void;
  private liveSince: number;
  private settings: { readonly intervalMs: number; readonly paused: boolean };

  constructor(
    private readonly source: ProfileSource,
    private readonly options: SubscribeOptions<ProfileHealth>,
    private readonly clock: Clock = systemClock,
  ) {
    this.liveSince = clock.now();
    this.settings = { intervalMs: options.intervalMs, paused: false };
    this.stopListening = source.onDidChange(() => this.connectionsChanged());
    this.connectionsChanged();
  }

  set({ intervalMs = this.settings.intervalMs, paused = this.settings.paused, isHidden = false }): void {
    if (this.settings.paused && !paused) this.liveSince = this.clock.now();
    this.settings = { intervalMs, paused };
    for (const { subscription } of this.members.values()) subscription.set(this.settings);
    // A panel that is restored paused may have some rows from a watch, and would never get the others.
    if (paused && !isHidden) this.readEmptyRows();
    this.update();
  }

  /** Every sample has all details. */
  setVisibleRows(): void {}

  /** Opening the details of a row needs no request, and `set` fills the rows of a paused panel. */
  read(): void {}

  refresh(): void {
    for (const { subscription } of this.members.values()) subscription.refresh();
  }

  dispose(): void {
    this.stopListening();
    for (const { subscription } of this.members.values()) subscription.dispose();
    this.members.clear();
  }

  private readEmptyRows(): void {
    for (const { subscription, health } of this.members.values()) if (!health) subscription.read();
  }

  private connectionsChanged(): void {
    const connections = this.source.connections();
    for (const [name, { subscription }] of this.members) {
      if (connections.some((connection) => connection.name === name)) continue;
      this.members.delete(name);
      subscription.dispose();
    }
    for (const { profile, name } of connections) {
      if (!this.members.has(name)) this.add(root(profile.id, name));
    }
    this.update();
  }

  private add(address: Address): void {
    const listener = (state: MonitorState<HealthSnapshot>) => {
      const member = this.members.get(address.connection);
      if (!member) return;
      member.health = this.healthIn(state, member, address);
      member.failure = state.failure;
      this.update();
    };
    const subscription = this.source.subscribe(address, { intervalMs: this.settings.intervalMs, listener });
    this.members.set(address.connection, { subscription });
    if (!this.settings.paused) return;
    subscription.set(this.settings);
    subscription.read();
  }

  private update(): void {
    const connections = this.source
      .connections()
      .map((connection) => ({ connection, health: this.members.get(connection.name)?.health }))
      .sort((one, other) => rank(one) - rank(other) || tolerated(one) - tolerated(other));
    const times = connections.flatMap(({ health }) => health?.takenAt ?? []);
    const states = [...this.members.values()].map(({ subscription }) => subscription.state);
    const next = states.flatMap(({ nextAt }) => nextAt ?? []);
    const isThrottled = states.some(({ status }) => status === "backingOff");
    const isWaiting = connections.length > 0 && times.length === 0;
    // Rows that are shown must be replaced, also by empty ones.
    const hasRows = !isWaiting || this.state.snapshot !== undefined;
    // A row does not say that its connection is no longer read.
    const rejections = states.map(({ failure }) => failure).filter(isRejectedLogin);
    const hasFailed = rejections.length > 0 && rejections.length === states.length;
    const pace = isWaiting ? "waiting" : isThrottled ? "backingOff" : "live";
    this.state = {
      status: this.settings.paused ? "paused" : hasFailed ? "failed" : pace,
      failure: rejections[0],
      snapshot: hasRows ? { takenAt: times.length ? Math.max(...times) : this.clock.now(), connections } : undefined,
      nextAt: next.length ? Math.min(...next) : undefined,
    };
    // The subscriber does not have this object yet while the constructor runs.
    queueMicrotask(() => this.options.listener(this.state));
  }

  private healthIn(
    { snapshot, failure }: MonitorState<HealthSnapshot>,
    before: Member,
    connection: Address,
  ): HealthSnapshot | undefined {
    if (!failure) {
      const isStale = !this.settings.paused && snapshot && snapshot.takenAt < this.liveSince - MAX_AGE_MS;
      return isStale ? undefined : snapshot;
    }
    if (failure === before.failure) return before.health;
    // The monitor turns network failures into snapshots, so "closed" is the user's Disconnect here.
    const { what, why, fix } = failure;
    const health = healthAfter(new Failure({ code: "unknown", what, why, fix }), this.clock.now());
    return { ...health, connection, events: snapshot?.events ?? [] };
  }
}

const rank = ({ health }: ConnectionHealth): number => HEALTH_STATES.indexOf(health?.level ?? "unknown");
const tolerated = ({ health }: ConnectionHealth): number => health?.tolerates ?? -1;
