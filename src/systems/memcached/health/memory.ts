import { type Address, child } from "../../../core/address";
import type { Finding } from "../../../core/contract/health";
import { isFailure } from "../../../core/failure";
import { count, duration, plural, size, text } from "../../../core/text";
import { numberIn, type Stats } from "../client/stats";
import { slabsAt } from "../tree/target";
import { computeGrowth, type Readings, sampleInterval } from "./readings";

/** Memory is given to slab classes in pages of this size. */
const PAGE_BYTES = 1 << 20;

const OUT_OF_MEMORY = { state: "unavailable", clause: text("Memcached is out of memory and refuses writes") } as const;
const ADD_MEMORY = text("Delete keys, or restart Memcached with more memory (-m) or with evictions (without -M).");

export function memoryFindings(readings: Readings, top: Address): Finding[] {
  const address = slabsAt(top);
  return [exhaustion(readings, address) ?? refusedWrites(readings, address), evictions(readings, address)].filter(
    (finding) => finding !== undefined,
  );
}

/**
 * Without evictions, a write fails if its slab class has no free chunk and no page is left. The bytes in use do not show
 * this: a page stays with its class after its keys are gone.
 */
function exhaustion(readings: Readings, address: Address): Finding | undefined {
  const { stats, slabs } = readings;
  if (!slabs || isFailure(slabs)) return undefined;
  const [allocated, limit] = [numberIn(slabs, "total_malloced"), numberIn(stats, "limit_maxbytes")];
  if (allocated === undefined || !limit) return undefined;
  if (allocated + PAGE_BYTES <= limit || numberIn(stats, "slab_global_page_pool")) return undefined;
  const full = fullClasses(slabs);
  const [first] = full;
  if (first !== undefined) {
    return {
      rule: "out-of-memory",
      severity: "error",
      text: text(
        "All {0} are allocated and evictions are off. Writes fail in these slab classes: {1}.",
        size(limit),
        full.join(", "),
      ),
      fix: ADD_MEMORY,
      address: child(address, first),
      impact: OUT_OF_MEMORY,
    };
  }
  // A value that needs several chunks can fail although one is free.
  const refused = refusedWrites(readings, address);
  if (refused) return { ...refused, rule: "out-of-memory", severity: "error", fix: ADD_MEMORY, impact: OUT_OF_MEMORY };
  return {
    rule: "memory-allocated",
    severity: "warning",
    text: text(
      "All {0} are allocated and evictions are off. Writes fail as soon as a slab class is full.",
      size(limit),
    ),
    fix: ADD_MEMORY,
    address,
  };
}

const fullClasses = (slabs: Stats): string[] =>
  [...slabs].flatMap(([name, value]) => (value === "0" && /^(\d{1,3}):free_chunks$/.exec(name)?.[1]) || []);

function refusedWrites(readings: Readings, address: Address): Finding | undefined {
  const refused = computeGrowth(readings, "store_no_memory");
  if (!refused) return undefined;
  return {
    rule: "writes-refused",
    severity: "warning",
    text: text(
      "Writes refused for lack of memory in the last {0}: {1}.",
      duration(sampleInterval(readings)),
      count(refused),
    ),
    fix: text("Restart Memcached with more memory (-m), or store smaller values."),
    address,
  };
}

/** Only a note: evicting is how a full cache normally works. */
function evictions(readings: Readings, address: Address): Finding | undefined {
  const evicted = computeGrowth(readings, "evictions");
  if (!evicted) return undefined;
  return {
    rule: "evictions",
    severity: "info",
    text: plural(
      evicted,
      "1 key was evicted in the last {1}.",
      "{0} keys were evicted in the last {1}.",
      duration(sampleInterval(readings)),
    ),
    fix: text("If the hit rate is too low, restart Memcached with more memory (-m) or shorten the TTLs."),
    address,
  };
}
