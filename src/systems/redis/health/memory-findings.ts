import type { Finding } from "../../../core/contract/health";
import { count, duration, joinSentences, plural, size, type Text, text } from "../../../core/text";
import type { Growth } from "./counters";
import type { Memory, ServerInfo } from "./info";
import { infoAddress, outage, type Subject } from "./subject";

/** Share of `maxmemory` from which memory is near the limit. */
const NEAR = 0.9;

/**
 * The buffers of a client count as used memory, so a full server falls below its limit when a refused client leaves.
 * It then accepts a few small writes at most.
 */
const MIN_ROOM_BYTES = 256 * 1024;

/** Share of `maxmemory` from which recent refusals count: a large value needs room for its request, too. */
const NEAR_AFTER_REFUSALS = 0.75;

/** Evictions that work bring a server back to its limit much sooner. */
const STUCK_MS = 1_000;

/** Only for masters: replicas ignore `maxmemory`. */
export function memoryFindings(subject: Subject, info: ServerInfo, growth: Growth | undefined): Finding[] {
  const { memory } = info;
  if (!memory?.max) return [];
  const { id, name, top } = subject;
  const address = infoAddress(top);
  const usage = text(
    "Redis at {0} uses {1} of its {2}, with the policy {3}.",
    id,
    size(memory.used),
    size(memory.max),
    memory.policy,
  );
  const fix = text("Delete keys, raise “maxmemory”, or choose a “maxmemory-policy” that can evict your keys.");
  const refusal = describeRefusal(memory, info, growth);
  if (refusal) {
    const clause = text("{0} is out of memory and refuses writes", name);
    return [{ rule: "out-of-memory", ...outage(clause), text: joinSentences(usage, refusal), fix, address }];
  }
  const findings: Finding[] = [];
  if (memory.used >= memory.max * NEAR) {
    // A cache that may evict any key is meant to be full.
    const isCache = memory.policy.startsWith("allkeys-");
    const outlook = isCache
      ? text("At the limit, it evicts keys.")
      : text("At the limit, it refuses writes unless it can evict keys.");
    const severity = isCache ? "info" : "warning";
    findings.push({ rule: "memory-near-limit", severity, text: joinSentences(usage, outlook), fix, address });
  }
  if (growth?.evictedKeys) {
    findings.push({
      rule: "evictions",
      severity: "warning",
      text: plural(
        growth.evictedKeys,
        "Redis at {1} evicted 1 key in the last {2}.",
        "Redis at {1} evicted {0} keys in the last {2}.",
        id,
        duration(growth.ms),
      ),
      fix: text("This is normal for a cache. If the keys must stay, raise “maxmemory” or store less."),
      address,
    });
  }
  return findings;
}

/** The evidence that the server refuses commands that need memory. */
function describeRefusal(memory: Memory, { keys, oomErrors }: ServerInfo, growth?: Growth): Text | undefined {
  const { used, max, policy, exceededMs } = memory;
  const isRelieved = growth && growth.freed > Math.max(MIN_ROOM_BYTES, max / 100);
  if (growth?.oomErrors && !isRelieved && used >= max * NEAR_AFTER_REFUSALS)
    return text("Commands refused with OOM in the last {0}: {1}.", duration(growth.ms), count(growth.oomErrors));
  // Redis 8 can fail to find the last keys with a TTL.
  if (oomErrors && exceededMs >= STUCK_MS)
    return text(
      "It has been above the limit for {0}. Commands refused with OOM so far: {1}.",
      duration(exceededMs),
      count(oomErrors),
    );
  const evictable = policy.startsWith("volatile-") ? keys?.expiring : keys?.total;
  if (policy !== "noeviction" && evictable !== 0) return undefined;
  if (used > max) return text("It can evict no key, and refuses commands that need more memory.");
  if (!oomErrors || used < max * NEAR || max - used > MIN_ROOM_BYTES) return undefined;
  return text("Only {0} are left. Commands refused with OOM so far: {1}.", size(max - used), count(oomErrors));
}
