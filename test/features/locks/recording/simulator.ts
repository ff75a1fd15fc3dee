// Workers that use one lock on simulated masters, and note what really happened.
import type { Words } from "../../../../src/core/contract/lock-feed";
import type { LockReplay } from "../../../../src/features/locks/recording/replay";
import type { Random } from "../../../support/random";
import { offer } from "./play";

export interface Setup {
  /** compare: SET NX and a script · scripts: a script for both · delete, constant: SET NX and DEL */
  readonly style: "compare" | "scripts" | "delete" | "constant";
  readonly wiring: "named" | "own" | "pool" | "shared";
  readonly masters: number;
  readonly retryMs: number;
  /** the chances that a holder never releases, and that it releases late */
  readonly crashes: number;
  readonly overruns: number;
  /** when the recording starts */
  readonly from: number;
  /** The chance that the keys in doubt are read before a command. */
  readonly reads: number;
}

const KEY = "lock:stock";
const TTL_MS = 100;

/** Yields the milliseconds for which a worker pauses. */
type Work<Result> = Generator<number, Result, void>;

export class Simulator {
  readonly truth = { holds: 0, late: 0, deleted: 0 };
  private now = 0;
  private readonly stored = new Map<number, { token: string; worker: number; expiresAt: number }>();

  constructor(
    private readonly setup: Setup,
    private readonly random: Random,
    private readonly replay: LockReplay,
  ) {}

  run(workers: number, rounds: number): void {
    const queue = Array.from({ length: workers }, (_, worker) => ({ at: 0, work: this.work(worker, rounds) }));
    for (let next = queue.shift(); next; next = queue.shift()) {
      this.now = Math.max(this.now, next.at);
      const { done, value } = next.work.next();
      if (!done) queue.push({ at: this.now + value, work: next.work });
      queue.sort((one, other) => one.at - other.at);
    }
  }

  private *work(worker: number, rounds: number): Work<void> {
    const { random, setup, truth } = this;
    for (let round = 0; round < rounds; round++) {
      yield random.below(30);
      const token = setup.style === "constant" ? "1" : random.bytes(16).toString("hex");
      const release = () => this.askAll((master) => this.release(master, worker, token));
      while (!(yield* this.askAll((master) => this.acquire(master, worker, token)))) {
        if (setup.masters > 1 || setup.style === "scripts") yield* release();
        yield setup.retryMs * (0.5 + random.below(100) / 100);
      }
      truth.holds++;
      if (random.chance(setup.crashes)) {
        yield 2 * TTL_MS;
        continue;
      }
      const isLate = random.chance(setup.overruns);
      yield (isLate ? TTL_MS + 10 : 0) + random.below(40);
      if (isLate) truth.late++;
      yield* release();
    }
  }

  /** Whether a majority has agreed. */
  private *askAll(ask: (master: number) => boolean): Work<boolean> {
    let agreed = 0;
    for (let master = 0; master < this.setup.masters; master++) {
      if ((this.stored.get(master)?.expiresAt ?? 0) < Math.floor(this.now)) this.stored.delete(master);
      if (this.setup.reads && this.random.chance(this.setup.reads)) this.read(master);
      if (ask(master)) agreed++;
      yield this.random.below(30) / 100;
    }
    return agreed > this.setup.masters / 2;
  }

  private read(master: number): void {
    const [at, entry] = [this.now, this.stored.get(master)];
    const found = entry && { value: entry.token, ttl: entry.expiresAt - Math.floor(at) };
    for (const key of this.replay.takeDoubts(`${master}`))
      this.replay.take({ kind: "reading", ...key, master: `${master}`, from: at, at, found });
  }

  private acquire(master: number, worker: number, token: string): boolean {
    const isFree = !this.stored.has(master);
    if (isFree) this.stored.set(master, { token, worker, expiresAt: Math.floor(this.now) + TTL_MS });
    const set = ["SET", KEY, token, "PX", `${TTL_MS}`];
    if (this.setup.style !== "scripts") this.send(master, worker, [...set, "NX"]);
    else
      this.send(
        master,
        worker,
        ["EVALSHA", "x", "1", KEY, token, `${TTL_MS}`],
        [["EXISTS", KEY], ...(isFree ? [set] : [])],
      );
    return isFree;
  }

  private release(master: number, worker: number, token: string): boolean {
    const entry = this.stored.get(master);
    const isBlind = this.setup.style === "delete" || this.setup.style === "constant";
    const deletes = isBlind || entry?.token === token;
    if (deletes && this.stored.delete(master) && entry?.worker !== worker) this.truth.deleted++;
    if (isBlind) this.send(master, worker, ["DEL", KEY]);
    else
      this.send(master, worker, ["EVALSHA", "y", "1", KEY, token], [["GET", KEY], ...(deletes ? [["DEL", KEY]] : [])]);
    return deletes;
  }

  private send(master: number, worker: number, words: Words, inner?: readonly Words[]): void {
    const { wiring, from } = this.setup;
    // The server stamps a command after it has run.
    this.now += (1 + this.random.below(5)) / 100;
    const port = wiring === "shared" ? 0 : wiring === "pool" ? this.random.below(4) : worker;
    const caller = { address: `10.0.0.1:${port}`, name: wiring === "named" ? `worker-${worker}` : undefined };
    if (this.now >= from)
      offer(this.replay, { kind: "call", at: this.now, master: `${master}`, database: "0", caller, words, inner });
  }
}
