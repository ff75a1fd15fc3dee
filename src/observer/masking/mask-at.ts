import { type Address, segmentBytes } from "../../core/address";
import type { Mask } from "../../features/masking/mask";
import { listSecretsInName } from "../../features/masking/mask-name";
import { readName } from "../../features/masking/mask-value";
import type { Observer } from "../observer";
import { joinNames } from "./hidden-names";

/** A level of a key that makes its value a count, whatever it counts: `ratelimit:token:400`. */
const COUNTER = /(?:^|[./])(?:rate[_-]?limit(?:s|er)?|throttle|count(?:ers?)?|attempts|quota)(?:[./]|$)/i;
/** The files that Hadoop, Spark and Hive write without an extension. */
const PART_FILE = /^(?:part-(?:[mr]-)?\d+|\d{6}_\d+)/;

/**
 * The mask for the value at an address. The names of keys, znodes and files count as the names of fields, so the whole
 * value of `app:password` is masked. Those of topics and tables do not.
 */
export function maskAt(observer: Observer, mask: Mask, address: Address): Mask {
  const connection = address.path.length ? observer.connection(address) : undefined;
  if (!connection) return mask;
  const levels = observer.codeNames(connection)?.levels;
  const path = joinNames(address);
  const own = levels && !mask.ignores(path) ? enterPath(mask, address, observer.delimiter(connection) || ":") : mask;
  const secrets = listSecretsInName(path, mask);
  const isPartFile = levels === "paths" && PART_FILE.test(address.path.at(-1) ?? "");
  return secrets.length || isPartFile ? own.forItem({ secrets, isPartFile }) : own;
}

/** The path is entered at once, since an exception may have several of its names. */
function enterPath(mask: Mask, { path }: Address, delimiter: string): Mask {
  const names = path.map((segment) => Buffer.from(segmentBytes(segment)).toString().replaceAll(delimiter, ":"));
  const name = readName(Buffer.from(names.join("/")));
  return delimiter !== "/" && COUNTER.test(name) ? mask.enterListed(name) : mask.enter(name);
}
