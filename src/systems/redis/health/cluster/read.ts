import { TimeSlice } from "../../../../core/deadline";
import { known } from "../../../kit/health";
import { readServer, type Sampling } from "../read-server";
import { isResponse, type Reading } from "../reading";
import { buildMembers, isMaster, type Member } from "./members";

/** Each node that is asked keeps a connection open. */
export const MAX_NODES = 300;
/** Asking every master for CLUSTER NODES, the only source of its migrations, takes bytes quadratic in this number. */
export const MAX_NODES_FOR_MIGRATIONS = 64;
const MAX_FALLBACKS = 16;

/**
 * Reads the nodes that the seed lists, or that a node of an earlier sample lists if the seed does not.
 * @returns undefined if there is no such list
 */
export async function readCluster(seed: Reading, sampling: Sampling): Promise<readonly Member[] | undefined> {
  const { peers, history, signal } = sampling;
  const view = known(seed.clusterNodes) ? { reading: seed, host: peers.origin.host } : await askFallbacks(sampling);
  const nodes = known(view?.reading.clusterNodes);
  if (!view || !nodes) return undefined;
  const listed = buildMembers(nodes, view.host);
  const { cluster } = history;
  cluster.update(
    listed.flatMap((one) => (one.address ? [{ id: one.key, address: one.address, isMaster: isMaster(one) }] : [])),
  );
  if (view.reading === seed) cluster.seedId = listed.find(({ flags }) => flags.has("myself"))?.key;
  const asked = new Set(
    listed
      .filter(({ flags }) => !flags.has("fail"))
      .sort((one, other) => other.slots - one.slots)
      .slice(0, MAX_NODES),
  );
  const read = async (member: Member): Promise<Member> => {
    if (member.flags.has("myself")) return { ...member, reading: view.reading };
    if (!member.address || !asked.has(member)) return member;
    const topology = member.flags.has("master") && listed.length <= MAX_NODES_FOR_MIGRATIONS ? "own" : undefined;
    return {
      ...member,
      reading: await readServer(peers.announced(cluster.announce(member.address)), sampling, topology),
    };
  };
  const slice = new TimeSlice();
  const reads: Promise<Member>[] = [];
  for (const member of listed) {
    // Starting hundreds of connections in one turn would block the event loop.
    if (slice.isOver) await slice.next(signal);
    const reading = read(member);
    // It may be aborted before it is awaited.
    reading.catch(() => {});
    reads.push(reading);
  }
  const members = await Promise.all(reads);
  history.fallbacks = members
    .filter(({ reading }) => isResponse(reading?.info))
    .flatMap(({ address }) => address ?? [])
    .slice(0, MAX_FALLBACKS);
  return members;
}

async function askFallbacks(sampling: Sampling): Promise<{ reading: Reading; host: string } | undefined> {
  const { peers, history } = sampling;
  const seed = peers.seed();
  const views = await Promise.all(
    history.fallbacks
      .map((address) => ({ peer: peers.announced(history.cluster.announce(address)), host: address.host }))
      .filter(({ peer }) => peer.hostPort !== seed.hostPort)
      .map(async ({ peer, host }) => ({ reading: await readServer(peer, sampling, "all"), host })),
  );
  const usable = views.filter(({ reading }) => known(reading.clusterNodes));
  // A node that is cut off from the majority has an outdated view.
  return usable.find(({ reading }) => known(reading.clusterState)?.isOk) ?? usable[0];
}
