import type { Address } from "../../../core/address";
import { encodeUtf8 } from "../../../core/bytes";
import type { LockTarget } from "../../../core/contract/locks";
import type { FeatureRows } from "../../../core/contract/system";

/** `shop/leases/nightly` in an address is the lock `shop.leases/nightly`. */
export const lockName = ({ path: [keyspace, ...rest] }: Pick<Address, "path">): string =>
  `${keyspace}.${rest.join("/")}`;

export const lockRows: FeatureRows<LockTarget> = {
  row: "cassandra.row",
  menu: ["cassandra.table"],
  target(address) {
    const { length } = address.path;
    if (length === 0) return {};
    const name = lockName(address);
    if (length === 1) return { prefix: encodeUtf8(name) };
    // A partition may be a lock, or have rows that are.
    return { ...(length > 2 && { name: encodeUtf8(name) }), prefix: encodeUtf8(`${name}/`) };
  },
};
