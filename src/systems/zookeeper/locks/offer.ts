import type { LockTarget } from "../../../core/contract/locks";
import type { FeatureRows, Field } from "../../../core/contract/system";
import { LOCK_PATTERNS } from "../../../core/input/lock-settings";
import { text } from "../../../core/text";
import { parseTarget } from "../tree/target";

/** A znode may be a lock, or have locks below it. */
export const lockRows: FeatureRows<LockTarget> = {
  row: "zookeeper.znode",
  menu: [],
  target(address) {
    const path = address.path.length ? parseTarget(address) : undefined;
    return path === undefined || path === "/" ? {} : { name: Buffer.from(path), prefix: Buffer.from(`${path}/`) };
  },
};

export const lockPatterns: Field = {
  name: LOCK_PATTERNS,
  type: "list",
  label: text("Locks"),
  help: text(
    "Lock paths, or patterns with * and ?, for when there are too many znodes to scan. A path without wildcards is looked up directly.",
  ),
  placeholder: "/locks/*",
  advanced: true,
};
