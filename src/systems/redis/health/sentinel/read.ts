import { Failure, isFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { HostPort } from "../../../kit/fields";
import { probe } from "../../../kit/health";
import type { Command } from "../../allowed";
import { isCommandRefused } from "../../client/refusals";
import type { Sentinels } from "../../client/sentinels";
import type { Peer } from "../peers";
import { parsed, readServer, type Sampling } from "../read-server";
import { isResponse, whyUnread } from "../reading";
import type { SentinelReading, SentinelResponse } from "./responses";
import { bestResponse } from "./responses";
import { parseInstances, parseMaster, parseMasterAddress } from "./view";

/**
 * Asks the Sentinels of the profile, and then the master that they name. Rejects if none of them responds.
 * @param lastMaster is read if no Sentinel names a master
 */
export async function readSentinels(
  sentinels: Sentinels,
  lastMaster: HostPort | undefined,
  sampling: Sampling,
): Promise<SentinelReading> {
  const { peers } = sampling;
  const { master: name, locations } = sentinels;
  const distinct = new Set(locations.map((location) => peers.sentinel(location)));
  const responses = await Promise.all([...distinct].map((peer) => readSentinel(peer, name, sampling)));
  const address = bestResponse(responses)?.address ?? lastMaster;
  if (!address) throw responses[0]?.failure;
  const reading = await readServer(peers.announced(sentinels.announce(address)), sampling);
  if (!isResponse(reading.info) && !responses.some(({ address }) => address)) throw responses[0]?.failure;
  return { name, responses, address, reading };
}

async function readSentinel(peer: Peer, name: string, { context, signal }: Sampling): Promise<SentinelResponse> {
  const response = await probe(peer.name, context, signal, (inner) => ask(peer, name, inner));
  return isFailure(response) ? failed(peer, "SENTINEL", response) : response;
}

async function ask(peer: Peer, name: string, signal: AbortSignal): Promise<SentinelResponse> {
  const about = (subcommand: string): Command => ["SENTINEL", subcommand, name];
  const commands = ["GET-MASTER-ADDR-BY-NAME", "MASTER", "REPLICAS", "SENTINELS"].map(about);
  const [addressReply = null, masterReply = null, listed = null, othersReply = null] = await peer.ask(commands, signal);
  const address = parsed(addressReply, parseMasterAddress) ?? notMonitored(peer, name);
  if (isFailure(address)) return failed(peer, "SENTINEL GET-MASTER-ADDR-BY-NAME", address);
  const master = parsed(masterReply, parseMaster);
  if (isFailure(master)) return { ...failed(peer, "SENTINEL MASTER", master), address };
  // Before Redis 5, and in ACLs written for older clients, the subcommand is SLAVES.
  const [old] = isFailure(listed) && isCommandRefused(listed) ? await peer.ask([about("SLAVES")], signal) : [];
  const replicas = parsed(old === undefined || isFailure(old) ? listed : old, parseInstances);
  if (isFailure(replicas)) return { ...failed(peer, "SENTINEL REPLICAS", replicas), address };
  const others = parsed(othersReply, parseInstances);
  if (isFailure(others)) return { ...failed(peer, "SENTINEL SENTINELS", others), address };
  return { id: peer.hostPort, address, view: { master, replicas, others } };
}

const failed = ({ hostPort }: Peer, command: string, failure: Failure): SentinelResponse => ({
  id: hostPort,
  failure,
  why: whyUnread(command, failure),
});

const notMonitored = ({ hostPort }: Peer, name: string): Failure =>
  new Failure({
    code: "notFound",
    what: text("The Sentinel at {0} does not monitor a master named “{1}”.", hostPort, name),
  });
