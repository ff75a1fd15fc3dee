import type { Random } from "../support/random";
import type { Product } from "./product";
import type { Fault } from "./steps";
import type { World } from "./world";

/** The most requests and responses before a cut. */
const MAX_EXCHANGES = { plan: 150, confirmation: 150, writes: 20 };
/** The longest time before the user cancels. */
const MAX_DELAY_MS = { plan: 1_000, confirmation: 1_000, writes: 200 };
/** The longest time for which a cut server stays unreachable. */
export const OUTAGE_MS = 300;

export interface RunningFault {
  /** Tells it that the product has begun to write. */
  onWrite(): void;
  end(): Promise<unknown>;
}

/** Whether a fault strikes at one moment. The others are states of the server. */
export const isInterruption = (fault: Fault | undefined): boolean =>
  fault?.kind === "cut" || fault?.kind === "canceled";

export async function startFault(
  { kind, from }: Fault,
  world: World,
  product: Product,
  random: Random,
): Promise<RunningFault> {
  if (kind !== "cut" && kind !== "canceled") {
    const end = await world.faults[kind]?.(random);
    return { onWrite: () => {}, end: async () => end?.() };
  }
  const { proxy } = world;
  let timer: NodeJS.Timeout | undefined;
  const arm = (): void => {
    if (timer) return;
    if (kind === "cut") {
      proxy.cutAt(random.spread(MAX_EXCHANGES[from]));
      timer = setInterval(() => proxy.restore(), OUTAGE_MS);
    } else timer = setTimeout(() => product.cancel(), random.spread(MAX_DELAY_MS[from]));
  };
  if (from !== "writes") arm();
  return {
    onWrite: arm,
    async end() {
      clearTimeout(timer);
      proxy.cutAt(Number.POSITIVE_INFINITY);
      proxy.restore();
    },
  };
}
