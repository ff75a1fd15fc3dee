import { type Address, segmentBytes } from "../../core/address";
import type { Mask } from "../../features/masking/mask";
import { readName } from "../../features/masking/mask-value";
import type { Observer } from "../observer";

/**
 * The mask for the value at an address. The names of keys, znodes and files count as the names of fields, so the whole
 * value of `app:password` is masked. Those of topics and tables do not.
 */
export function maskAt(observer: Observer, mask: Mask, address: Address): Mask {
  const connection = observer.connection(address);
  if (!connection || !observer.codeNames(connection)?.levels) return mask;
  const delimiter = observer.delimiter(connection) || ":";
  const names = address.path.map((segment) => Buffer.from(segmentBytes(segment)).toString().replaceAll(delimiter, ":"));
  // The path is entered at once, since an exception may have several of its names.
  return names.length ? mask.enter(readName(Buffer.from(names.join("/")))) : mask;
}
