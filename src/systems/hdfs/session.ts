import { root } from "../../core/address";
import type { Connection, Session, SessionContext } from "../../core/contract/system";
import { orNothing, orUnknown } from "../../core/failure";
import { fieldText, toHostMap } from "../kit/fields";
import { searchFiles } from "../kit/search/file-search";
import { verified } from "../kit/verified-session";
import { allowLooking, type Permit } from "./allowed";
import { KerberosAuthenticator } from "./auth/kerberos";
import { SimpleAuthenticator } from "./auth/simple";
import { hdfsChanges } from "./changes/source";
import { startCall } from "./client/call";
import { Client } from "./client/client";
import { DataNodeCheck } from "./client/datanode-check";
import { requireEndpoints } from "./client/endpoint";
import { Lister } from "./client/listing";
import { NameNodes } from "./client/namenodes";
import { joinPath, type Path } from "./client/path";
import { dataNodes } from "./client/servers";
import { Transport } from "./client/transport";
import { hdfsDiskUsage } from "./disk-usage";
import { BackgroundReads } from "./documents/background-reads";
import { OpenedFiles, readDocument } from "./documents/document";
import { FileStatuses } from "./documents/status";
import { streamDocument } from "./documents/stream-file";
import { hdfsEdits } from "./edits/source";
import { DataNodeReach } from "./health/datanode-reach";
import { readMetrics } from "./health/metrics";
import { orStandby } from "./health/read/open";
import { Servlets } from "./health/read/servlets";
import { HdfsHealth } from "./health/source";
import { hdfsSpark } from "./spark/source";
import { hdfsExports, hdfsFileCopy } from "./transfer/source";
import { Directory } from "./tree/directory";
import { buildNode, describeCluster, describePath, describeRights } from "./tree/nodes";
import { createRevisionReader, hdfsProbe } from "./tree/probe";
import { parseTarget, requireTarget } from "./tree/target";

/**
 * Opens a session by requesting the status of `/`, which checks address, protocol, user and the active NameNode in one
 * request.
 */
export async function openSession(connection: Connection, context: SessionContext, opening: AbortSignal) {
  const { values, profile, name } = connection;
  const endpoints = requireEndpoints(values);
  const namenodes = new NameNodes(endpoints);
  const authenticator =
    values.auth === "kerberos"
      ? new KerberosAuthenticator(context)
      : new SimpleAuthenticator(fieldText(values.user), context);
  const transport = (permit: Permit) => new Transport(values, context, permit);
  const dataNodeCheck = new DataNodeCheck({ isDirect: !fieldText(values.ssh) && !fieldText(values.proxy) });
  const client = new Client(
    transport(allowLooking),
    namenodes,
    authenticator,
    toHostMap(values.hostMap),
    dataNodeCheck,
  );
  const lister = new Lister(client);
  const directory = new Directory(lister);
  const opened = new OpenedFiles();
  const background = new BackgroundReads();
  const call = (signal: AbortSignal) => startCall(context.timeout(), signal);
  const check = async (signal: AbortSignal) => describeCluster(client, call(signal));
  const forget = (path: Path) => directory.forget(path);
  const servlets = new Servlets(client, context);
  const reach = new DataNodeReach(client, context);
  const readRevision = createRevisionReader(servlets, namenodes);
  const statuses = new FileStatuses(client, readRevision);
  const editOptions = { client, access: profile.access, timeout: context.timeout, transport, forget };

  const session = {
    decoder: context.decoder?.(),
    edits: hdfsEdits(editOptions),
    exports: hdfsExports(editOptions),
    fileCopy: hdfsFileCopy(editOptions),
    changes: hdfsChanges(client, call),
    diskUsage: hdfsDiskUsage(client, lister, call),
    spark: hdfsSpark(values, context, (signal) =>
      servlets.setting({ kind: "profile", origin: namenodes.current }, "fs.defaultFS", signal).catch(orUnknown),
    ),
    health: new HdfsHealth(servlets, endpoints, root(profile.id, name), context.noteIds),
    overview: { sample: (signal) => readMetrics(servlets, endpoints, reach, signal) },
    probe: hdfsProbe(readRevision, lister, directory),
    async children(parent, request, signal) {
      const path = requireTarget(parent);
      // A poll also lists the level above, which has this row.
      const needsParent = request.withParent && !request.isPoll && path.length > 0;
      const [page, status] = await Promise.all([
        directory.page(parent, path, request, call(signal)),
        needsParent ? client.status(path, call(signal)).catch(orUnknown) : undefined,
      ]);
      return status ? { ...page, parent: buildNode(parent, path, status) } : page;
    },

    async find(address, signal) {
      const path = parseTarget(address);
      const status = path && (await client.status(path, call(signal)).catch(orNothing));
      return status && buildNode(address, path, status);
    },

    async describe(address, signal) {
      const path = requireTarget(address);
      const facts = describePath(client, path, call(signal));
      // The tooltip of the connection begins with the facts about the cluster.
      return path.length ? facts : (await Promise.all([check(signal), facts])).flat();
    },

    async read(address, range, signal) {
      const path = requireTarget(address);
      const read = () => readDocument(client, opened, path, address.part, range, call(signal));
      const documentPart = await (range.isBackground ? background.run(range.length, signal, read) : read());
      const isWhole = documentPart.begin === undefined && documentPart.next === undefined;
      const writable = isWhole && profile.access === "edit" && !path.includes(".snapshot");
      return { ...documentPart, ...(writable && { writable }), source: { name: joinPath(path), role: "value" } };
    },
    status: async (address, signal) => statuses.read(requireTarget(address), call(signal)),

    async stream(address, range, take, signal) {
      if (address.part) return undefined;
      return streamDocument({ client, timeout: context.timeout(), signal }, requireTarget(address), range, take);
    },

    suggest: async (_way, typed, signal) => directory.suggest(root(profile.id, name), typed, call(signal)),
    check,
    rights: async (signal) => describeRights(client, lister, call(signal)),
    servers: (signal) => dataNodes(client, values, call(signal)),
    async close() {
      directory.clear();
      client.transport.close();
    },
  } satisfies Session;
  const firstRequest = orStandby(client.status([], call(opening)), servlets, endpoints, call(opening));
  return verified({ ...session, hasFiles: true, search: searchFiles(session) }, firstRequest);
}
