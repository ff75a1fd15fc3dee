import { root } from "../../core/address";
import type { Connection, Session, SessionContext } from "../../core/contract/system";
import { partOfBytes } from "../kit/document-part";
import { WalkSearch } from "../kit/search/walk-search";
import { verified } from "../kit/verified-session";
import { zooKeeperChanges } from "./changes/source";
import { Client } from "./client/client";
import { exists, getData } from "./client/requests";
import { zooKeeperEdits } from "./edits/source";
import { readMetrics } from "./health/metrics";
import { ZooKeeperHealth } from "./health/source";
import { zooKeeperLocks } from "./locks/source";
import { ensembleFacts, identityFacts } from "./tree/ensemble";
import { zooKeeperProbe } from "./tree/probe";
import { requireTarget } from "./tree/target";
import { znodeTree } from "./tree/tree";
import { toZnodeStatus } from "./tree/znodes";

export async function openSession(connection: Connection, context: SessionContext, opening: AbortSignal) {
  const client = Client.of(connection.values, context);
  const tree = znodeTree(client, root(connection.profile.id, connection.name));
  const decoder = context.decoder?.();

  const session = {
    ...tree,
    decoder,
    probe: zooKeeperProbe(client),
    changes: zooKeeperChanges(client),
    edits: zooKeeperEdits(client, connection.profile.access, decoder),
    health: new ZooKeeperHealth(client, connection.values, context),
    overview: { sample: (signal) => readMetrics(client, signal) },
    locks: zooKeeperLocks(client, connection),
    describe: async (address, signal) =>
      address.path.length ? tree.describe(address, signal) : ensembleFacts(client, signal),
    async read(address, range, signal) {
      const path = requireTarget(address);
      const { data, stat } = await client.one(getData(path), signal);
      const documentPart = partOfBytes(data, address.part, range);
      const isWhole = documentPart.bytes.length === data.length;
      return {
        ...documentPart,
        ...(stat.changedAt ? { modified: stat.changedAt } : {}),
        source: { name: path, role: "value" },
        ...(isWhole && connection.profile.access === "edit" ? { writable: true } : {}),
        ...(range.lines && { ...toZnodeStatus(stat), rereading: "noTrace" }),
      };
    },
    status: async (address, signal) => toZnodeStatus(await client.one(exists(requireTarget(address)), signal)),

    check: (signal) => ensembleFacts(client, signal),
    rights: (signal) => identityFacts(client, signal),
    close: () => client.close(),
  } satisfies Session;
  const search = new WalkSearch(session, { together: 1_000, folders: 32, counted: "zookeeper.znode" });
  return verified({ ...session, search }, client.verify(opening));
}
