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
  target: (address) => {
    if (address.path.length < 2) return {};
    return address.path.length === 2
      ? { prefix: encodeUtf8(`${lockName(address)}/`) }
      : { name: encodeUtf8(lockName(address)) };
  },
};
