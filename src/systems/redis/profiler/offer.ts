import type { Address } from "../../../core/address";
import type { ProfilerOffer, Shortcut } from "../../../core/contract/system";
import { text } from "../../../core/text";

/** the segment of the profiler, beside the numbers of the databases; it has no row */
export const PROFILER = "profiler";

export const isProfiler = ({ path }: Address): boolean => path.length === 1 && path[0] === PROFILER;

export const profilerShortcut: Shortcut = {
  id: "openProfiler",
  title: text("Open Profiler"),
  isLive: true,
  place: { path: [PROFILER] },
};

export const profilerOffer: ProfilerOffer = {
  cost: text(
    "The profiler uses MONITOR, which can take two thirds of a busy server's throughput, and shows the values that all clients send. It disconnects when you pause it, hide it for a minute, or it falls behind.",
  ),
  explainRisk(command) {
    if (command === "KEYS") return text("KEYS blocks the server while it reads all key names. Use SCAN.");
    return command === "FLUSHALL" || command === "FLUSHDB" ? text("{0} deletes all keys.", command) : undefined;
  },
};
