import { parentOf, root } from "../../core/address";
import type { Connection, Preview, Session, SessionContext } from "../../core/contract/system";
import { Failure } from "../../core/failure";
import { count, text } from "../../core/text";
import { readPiece } from "../kit/document-part";
import { keyValue } from "../kit/names/name-address";
import { pageOf } from "../kit/paging";
import { WalkSearch } from "../kit/search/walk-search";
import { withChannels } from "./channels/session";
import { openDeployment } from "./client/connect";
import { tryCommands } from "./client/rights";
import { clusterServers } from "./client/servers";
import { readKey } from "./documents/document";
import { KeyReader } from "./documents/key-reader";
import { redisEdits } from "./edits/source";
import { findEntry, readEntry } from "./entries/document";
import { RedisEntries } from "./entries/source";
import { parseEntry } from "./entries/target";
import { StreamLag } from "./lag/source";
import { RedisLocks } from "./locks/source";
import { describeReport, readReport } from "./reports/document";
import { reportAt, reportNode, withReports } from "./reports/rows";
import { keySource } from "./search/key-source";
import { RedisTree } from "./tree/redis-tree";
import { type KeyTarget, requireTarget } from "./tree/target";
import { RedisUsage } from "./usage/source";

export async function openSession(connection: Connection, context: SessionContext, opening: AbortSignal) {
  const opened = await openDeployment(connection.values, context, opening);
  const top = root(connection.profile.id, connection.name);
  const lag = new StreamLag(opened, top);
  const tree = new RedisTree(opened, connection, context, (stream) => lag.knownGroups(stream));
  const locks = new RedisLocks(connection, context, opened.home);
  const decoder = context.decoder?.();
  const { access } = connection.profile;
  const readerOf = ({ db, key }: KeyTarget, signal: AbortSignal) => new KeyReader(opened.deployment, db, key, signal);
  const withAccess = ({ writable, ...preview }: Preview): Preview =>
    writable && access === "edit" ? { ...preview, writable } : preview;

  const session = {
    decoder,
    lag,
    locks,
    edits: redisEdits(tree, decoder),
    entries: new RedisEntries(opened, access, decoder),
    usage: new RedisUsage(opened, () => tree.delimiter()),
    children: (...request) => tree.children(...request),
    find(address, signal) {
      const entry = parseEntry(address);
      return entry ? findEntry(readerOf(entry, signal), address, entry) : tree.find(address, signal);
    },
    ancestors(address) {
      const key = parseEntry(address) && parentOf(address);
      return key ? [...tree.ancestors(key), key] : tree.ancestors(address);
    },
    describe: (...request) => tree.describe(...request),
    suggest: (...request) => tree.suggest(...request),
    check: (signal) => tree.check(signal),
    async read(address, range, signal) {
      const entry = parseEntry(address);
      if (entry) return withAccess(await readEntry(readerOf(entry, signal), address, entry, range));
      const target = requireTarget(address);
      if (target.kind !== "key") throw new Failure({ code: "invalid", what: text("Only keys can be opened.") });
      const reader = new KeyReader(
        opened.deployment,
        target.db,
        target.key,
        signal,
        range.decoded ? decoder : undefined,
      );
      const { writable, ...read } = await readKey(reader, address.part, range, opened.namesOnly);
      const thing = keyValue(target.key);
      const decodable = read.decodable || (read.language !== undefined && decoder?.hasRule(thing));
      return withAccess({ ...read, thing, writable: writable && !range.decoded, ...(decodable ? { decodable } : {}) });
    },

    rights: (signal) => tryCommands(opened.node, opened.home, signal),
    servers: async (signal) => clusterServers(connection.values, await opened.deployment.nodes(signal)),
    async close() {
      tree.forget();
      locks.close();
      opened.deployment.close();
    },
  } satisfies Session;
  const search = new WalkSearch(session, {
    keys: keySource(tree),
    together: 1_000,
    reluctance: (values) =>
      opened.noTouch
        ? undefined
        : text("Searched key names only. Searching {0} values resets their idle time on this server.", count(values)),
  });
  // The search has the session without the reports, since they are not data.
  const withServerRows = {
    ...session,
    search,
    async children(parent, request, signal) {
      if (reportAt(parent)) return pageOf([]);
      const rows = () => session.children(parent, request, signal);
      return parent.path.length ? rows() : withReports(top, request, rows);
    },
    async find(address, signal) {
      const report = reportAt(address);
      return report ? reportNode(top, report) : session.find(address, signal);
    },
    async describe(address, signal) {
      const report = reportAt(address);
      return report ? describeReport(report.id) : session.describe(address, signal);
    },
    read(address, range, signal) {
      const report = reportAt(address);
      if (!report) return session.read(address, range, signal);
      return readPiece(address.part, range, () => readReport(opened, report.id, signal));
    },
  } satisfies Session;
  return withChannels(withServerRows, opened, connection, context);
}
