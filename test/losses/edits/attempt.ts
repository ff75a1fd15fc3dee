// One call of the product under a disturbance, which strikes at a request or a response that the seed has chosen.
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { Random } from "../../support/random";
import { OUTAGE_MS } from "../faults";
import type { Editable } from "./editable";
import { type Call, perform, type Report } from "./editor";
import { type Change, listChanges, type State } from "./state";

/** writer: the second client changes some targets while the product waits */
export type Disturbance = "cut" | "canceled" | "killed" | "denied" | "writer";

export interface Attempt {
  /** What the product has done. The second client's writes lie between two of these. */
  readonly spans: readonly Change<State>[];
  /** The items that the second client has changed. */
  readonly contested: ReadonlySet<string>;
  /** Undefined if the process was killed. */
  readonly report: Report | undefined;
  /** Undefined if the call ended before the moment of its disturbance. */
  readonly struck: Disturbance | undefined;
}

interface Conditions {
  readonly random: Random;
  readonly disturbance: Disturbance | undefined;
  /** False: the second client writes before the confirmation, since a later write could go unnoticed. */
  readonly isChecked: boolean;
  readonly present: State;
}

/** How often a disturbance waits for the response. A second client does harm before a write, and a fault after one. */
const RESPONSE_CHANCES: Readonly<Record<Disturbance, number>> = {
  writer: 0.1,
  cut: 0.7,
  canceled: 0.7,
  killed: 1,
  denied: 0,
};

/** About the number of requests of a small edit. */
const USUAL_REQUESTS = 12;

/** @param write the second client's writes */
export async function attempt(
  editable: Editable,
  call: Call,
  { random, disturbance, isChecked, present }: Conditions,
  write: (present: State) => Promise<void>,
): Promise<Attempt> {
  const { proxy, faults } = editable.world;
  const spans: Change<State>[] = [];
  const cancellation = new AbortController();
  const isMoment = chooseMoment(random, editable, disturbance);
  let before = present;
  let contested = new Set<string>();
  let struck: Disturbance | undefined;
  let striking: Promise<void> | undefined;
  let end: (() => unknown) | undefined;
  const other = disturbance === "killed" ? startProcess() : undefined;
  const strikes: Record<Disturbance, () => Promise<void>> = {
    async cut() {
      proxy.cut();
      const timer = setTimeout(() => proxy.restore(), OUTAGE_MS);
      end = () => clearTimeout(timer);
    },
    canceled: async () => cancellation.abort(),
    async killed() {
      await other?.kill();
      proxy.cut();
    },
    async denied() {
      end = await faults.denied?.(random);
    },
    async writer() {
      const after = await readAtRest(editable);
      spans.push({ before, after });
      await write(after);
      before = await editable.read();
      contested = new Set(listChanges({ before: after, after: before }).keys());
    },
  };
  const strike = (kind: Disturbance): Promise<void> => {
    proxy.onChunk = undefined;
    struck = kind;
    striking = strikes[kind]();
    // Its failure is thrown when the call has ended.
    return striking.catch(() => {});
  };
  async function confirm(): Promise<void> {
    if (!disturbance) return;
    if (disturbance === "denied" || (disturbance === "writer" && !isChecked)) return strike(disturbance);
    proxy.onChunk = (chunk, isRequest) => (isMoment(chunk, isRequest) ? strike(disturbance) : undefined);
  }
  let report: Report | undefined;
  try {
    report = await (other ? other.perform(call, confirm) : perform(call, confirm, cancellation.signal));
  } finally {
    proxy.onChunk = undefined;
    await Promise.all([striking, other?.kill()]);
    await end?.();
    proxy.restore();
  }
  spans.push({ before, after: await (struck ? readAtRest(editable) : editable.read()) });
  return { spans, contested, report, struck };
}

/** Most moments are just before or after a write, since few of all requests are writes. */
function chooseMoment(
  random: Random,
  { isWrite }: Editable,
  disturbance: Disturbance | undefined,
): (chunk: Buffer, isRequest: boolean) => boolean {
  const countsAll = random.chance(0.25);
  const waitsForResponse = random.chance(RESPONSE_CHANCES[disturbance ?? "denied"]);
  let left = 1 + (countsAll ? random.below(USUAL_REQUESTS) : random.pick([0, 0, 0, 0, 0, 1]));
  return (chunk, isRequest) => {
    if (isRequest && (countsAll || isWrite(chunk))) left--;
    return left <= 0 && isRequest !== waitsForResponse;
  };
}

/** The server may still be working on a request whose response nobody waits for. */
async function readAtRest({ read }: Editable): Promise<State> {
  for (let after = await read(); ;) {
    const before = after;
    after = await read();
    if (listChanges({ before, after }).size === 0) return after;
  }
}

function startProcess() {
  const child = fork(join(__dirname, "editor-process.ts"), { serialization: "advanced" });
  const exit = once(child, "exit");
  const receive = async (): Promise<"planned" | Report | undefined> => {
    const ended = exit.then(([code, signal]) => {
      if (signal !== "SIGKILL") throw new Error(`The editor's process has ended with ${signal ?? code}.`);
      return [];
    });
    return (await Promise.race([once(child, "message"), ended]))[0];
  };
  return {
    async perform(call: Call, confirm: () => Promise<void>): Promise<Report | undefined> {
      child.send(call);
      const first = await receive();
      if (first !== "planned") return first;
      await confirm();
      child.send("confirmed");
      return (await receive()) as Report | undefined;
    },
    async kill(): Promise<void> {
      child.kill("SIGKILL");
      await exit;
    },
  };
}
