import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { SessionPool } from "../../src/connections/session-pool";
import { root } from "../../src/core/address";
import type { Access, Connection, Page, Session, System, Values } from "../../src/core/contract/system";
import { type Failure, type FailureCode, isFailure } from "../../src/core/failure";
import { english, render, renderAll } from "../../src/core/text";

/** Timeout in milliseconds of a call that must time out. */
export const SHORT_TIMEOUT = 2_000;
/** Timeout of a call in which one request must time out while the others must get a response. */
export const PARTIAL_TIMEOUT = 10_000;
/** Timeout of all other calls, which a busy machine does not reach. */
export const LONG_TIMEOUT = 30_000;
/** bytes that the process may grow by: 64 MB of an answer are read at most, and small parts are several times as large in memory */
const MAX_MEMORY = 512 * 1024 * 1024;

export interface Subject {
  readonly system: System;
  readonly values: Values;
  readonly secrets?: Readonly<Record<string, string>>;
  /** what is looked at; absent: the rows below the connection */
  readonly look?: (session: Session, signal: AbortSignal) => Promise<unknown>;
}

/** What the user saw, and when. */
export interface Seen {
  readonly code: FailureCode | "shown";
  readonly words: string;
  readonly ms: number;
  /** milliseconds from the end of the fault to the next good answer */
  readonly recovered?: number;
  /** bytes that the process grew by at most */
  readonly grown: number;
}

const never = (): AbortSignal => new AbortController().signal;
const secretWords = ["wrong-secret-word"];

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Rejects if `work` waits for more than `count` deadlines in a row. It compares the order of timers in one event loop and
 * reads no clock, so a stalled process delays both sides.
 */
export async function withinDeadlines<T>(count: number, timeout: number, work: Promise<T>): Promise<T> {
  const settled = new AbortController();
  const overdue = async (): Promise<never> => {
    for (let passed = 0; passed <= count; passed++) await sleep(timeout, undefined, { signal: settled.signal });
    assert.fail(`still waiting after ${count + 1} deadlines`);
  };
  return Promise.race([work, overdue()]).finally(() => settled.abort());
}

/** One connection in a session pool of its own, as the editor has it. */
export class PooledConnection {
  readonly pool: SessionPool;
  readonly connection: Connection;
  /** milliseconds; applies from the next call on */
  timeout = LONG_TIMEOUT;

  constructor(
    readonly subject: Subject,
    access: Access = "observe",
  ) {
    const { system, values, secrets } = subject;
    this.connection = {
      profile: { id: "p", name: "faults", access },
      name: system.id,
      system: system.id,
      values,
    };
    this.pool = new SessionPool([system], {
      timeout: () => this.timeout,
      setting: (_system, _name, fallback) => fallback,
      assertAllowed: () => {},
      secret: async (_system, _connection, field) => secrets?.[field],
      log: (line) => {
        for (const word of secretWords) assert.ok(!line.includes(word), `a secret in the log: ${line}`);
      },
    });
    this.pool.configure([this.connection]);
  }

  look(): Promise<unknown> {
    const { system, look } = this.subject;
    const address = root("p", system.id);
    return this.pool.run(address, never(), (session, signal) =>
      look ? look(session, signal) : session.children(address, { limit: 100, refresh: true }, signal),
    );
  }

  /** Runs one call on the session, as the editor does. */
  run<T>(call: (session: Session, signal: AbortSignal) => Promise<T>, signal = never()): Promise<T> {
    return this.pool.run(root("p", this.subject.system.id), signal, call);
  }

  /** Looks once, under a fault; holds it to the deadline, to words and to memory. */
  async suffer(timeout: number): Promise<Seen> {
    this.timeout = timeout;
    const before = process.memoryUsage.rss();
    let peak = before;
    const scale = setInterval(() => {
      peak = Math.max(peak, process.memoryUsage.rss());
    }, 20);
    const begin = performance.now();
    let shown: unknown;
    const outcome = this.look().then(
      (page) => {
        shown = page;
      },
      (reason: unknown) => reason,
    );
    // Opening and the call have a deadline each.
    const error = await withinDeadlines(2, timeout, outcome).finally(() => clearInterval(scale));
    this.timeout = LONG_TIMEOUT;
    const ms = performance.now() - begin;
    assert.ok(peak - before < MAX_MEMORY, `it grew by ${Math.round((peak - before) / 2 ** 20)} MB`);
    if (error === undefined) return { code: "shown", words: wordsOf(shown), ms, grown: peak - before };
    assert.ok(isFailure(error), String(error));
    assertSaid(error);
    return { code: error.code, words: error.message, ms, grown: peak - before };
  }

  /** Looks until it is answered; the pool opens a new session by itself. */
  async recover(limit = 120_000): Promise<number> {
    const begin = performance.now();
    for (;;) {
      try {
        await this.look();
        return performance.now() - begin;
      } catch (error) {
        if (performance.now() - begin > limit) throw error;
        await pause(100);
      }
    }
  }

  end(): Promise<void> {
    return this.pool.dispose();
  }
}

/** The rows with what they say, and why there are not more. */
function wordsOf(page: unknown): string {
  if (typeof page !== "object" || page === null || !("nodes" in page)) return "";
  const { nodes, coverage } = page as Page;
  const [partial] = coverage.gaps;
  const rows = nodes.map(({ label, detail }) => `${label} (${renderAll(detail, english()) ?? ""})`).slice(0, 5);
  return [...rows, partial ? render(partial.why, english()) : ""].filter(Boolean).join("; ");
}

/** In words: names the thing, no code alone, no stack, no secret. */
function assertSaid({ code, message }: Failure): void {
  assert.notEqual(code, "unknown", message);
  assert.match(message, /^\S.{15,}/s);
  assert.doesNotMatch(message, /\n\s+at |undefined|\[object/);
  for (const word of secretWords) assert.ok(!message.includes(word), message);
}
