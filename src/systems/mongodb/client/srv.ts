import dns from "node:dns/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage, Failure } from "../../../core/failure";
import { text, verbatim } from "../../../core/text";
import { nameField } from "../../../core/wording/advice";
import type { HostPort } from "../../kit/fields";
import { FIELDS } from "./failures";
import { type Location, parseOptions } from "./location";

/** DNS is not authenticated, so it may set no other option. */
const TXT_OPTIONS = ["authsource", "replicaset"];

/** Neither SOCKS nor HTTP CONNECT can ask the far side for these records. */
export const LOCAL_LOOKUP = text("SRV and TXT records are looked up on this machine, not through SSH or the proxy.");

/** For `mongodb+srv://`, adds the hosts of the SRV records and the default options of the TXT record. */
export async function resolveLocation(location: Location, txtTimeoutMs: number, hasRoute: boolean): Promise<Location> {
  const { srv, options } = location;
  if (srv === undefined) return location;
  // The record is optional, and some resolvers reject or drop TXT queries.
  const txt = Promise.race([dns.resolveTxt(srv).catch(() => []), sleep(txtTimeoutMs, [], { ref: false })]);
  const hosts = await resolveHosts(srv, hasRoute);
  const defaults = (await txt)
    .flatMap((parts) => parseOptions(parts.join("")))
    .filter(([name]) => TXT_OPTIONS.includes(name));
  return { ...location, hosts, options: new Map([...defaults, ...options]) };
}

async function resolveHosts(srv: string, hasRoute: boolean): Promise<readonly HostPort[]> {
  const records = await dns.resolveSrv(`_mongodb._tcp.${srv}`).catch((error: unknown) => {
    const what = text("DNS lists no MongoDB servers for {0}.", srv);
    throw new Failure({
      code: "unresolvable",
      what: hasRoute ? text("{0} {1}", what, LOCAL_LOOKUP) : what,
      field: FIELDS.host,
      why: verbatim(errorMessage(error)),
      fix: text(
        "Correct the name in {0}, or list the servers directly: {1}",
        nameField(FIELDS.host),
        "mongodb://host1,host2",
      ),
    });
  });
  const own = records.filter((record) => isOwn(record.name, srv));
  if (own.length) return own.map((record) => ({ host: record.name.toLowerCase(), port: record.port }));
  throw new Failure({
    code: "unresolvable",
    what: text("DNS lists servers in another domain for {0}: credentials are not sent to them.", srv),
  });
}

/**
 * Whether a server belongs to the domain that the URL names, since it gets the login. The domain of `example.com` is not
 * `com`, where anyone may have a server.
 */
export function isOwn(server: string, srv: string): boolean {
  const [, ...above] = srv.split(".");
  return server.toLowerCase().endsWith(`.${above.length > 1 ? above.join(".") : srv}`);
}
