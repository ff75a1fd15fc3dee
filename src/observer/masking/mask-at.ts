import { type Address, segmentBytes } from "../../core/address";
import type { Mask } from "../../features/masking/mask";
import { listSecretsInName } from "../../features/masking/mask-name";
import { readName } from "../../features/masking/mask-value";
import type { Observer } from "../observer";
import { joinNames } from "./hidden-names";

/** A level of a key that makes its value a count, whatever it counts: `ratelimit:token:400`. */
const COUNTER = /(?:^|[./])(?:rate[_-]?limit(?:s|er)?|throttle|count(?:ers?)?|attempts|quota)(?:[./]|$)/i;
/** A level or last word of a key that makes its value a holder. `smart-lock:token:7` has neither. */
const LOCK = /(?:^|[./])(?:[Ll]ocks?|LOCKS?|mutex)(?:[./]|$)|(?:[_-]lock|Lock)$/;
/** The key of a lock with a level that ends like this may be that of a door or an account: `lock:7:passcode`. */
const OPENS_LOCK =
  /(?:pass(?:word|wd|phrase|code)?|pwd?|otp|secret|key|code|pin|credential)s?(?:[\d._-]*$|\.)|(?:token|cookie|jwt)s?$/i;
/** A counter or lock of this name may also list logins. */
const SESSIONS = /sessions|sids/i;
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
  const isAboutSecret = delimiter !== "/" && (COUNTER.test(name) || (LOCK.test(name) && !OPENS_LOCK.test(name)));
  if (!isAboutSecret) return mask.enter(name);
  return SESSIONS.test(name) ? mask.enterListed(name).enter("sessions") : mask.enterListed(name);
}
