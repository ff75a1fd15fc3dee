import { root } from "../../core/address";
import { shown } from "../../core/bytes";
import type { Connection, Fact, Session, SessionContext, Suggestion } from "../../core/contract/system";
import { Failure, hasCode, orUnknown } from "../../core/failure";
import { matcher } from "../../core/matcher";
import { count, text } from "../../core/text";
import { serverAt } from "../kit/connection/declare-servers";
import { secretSource } from "../kit/connection/secret-source";
import { fieldText, type HostPort } from "../kit/fields";
import { buildPage, filtered } from "../kit/paging";
import { WalkSearch } from "../kit/search/walk-search";
import { verified } from "../kit/verified-session";
import { allowLooking } from "./allowed";
import { Client } from "./client/client";
import { isLocation, parseUrl, withTls } from "./client/location";
import { Queries } from "./client/queries";
import { readRights, serverFacts } from "./client/server-facts";
import { withUrlFacts } from "./client/url-facts";
import { Documents, findDocument } from "./documents/documents";
import { idText, parseId } from "./documents/id";
import { mongodbEdits } from "./edits/source";
import { MongodbHealth } from "./health/source";
import { collectionsPage, databaseNode, databasesPage, findCollection } from "./tree/collections";
import { documentNode, documentsPage } from "./tree/documents";
import { collectionFacts, documentFacts } from "./tree/facts";
import { isCollection, isDocument, parseTarget, requireTarget, suggestion } from "./tree/target";

const SUGGESTIONS = 20;

export async function openSession(connection: Connection, context: SessionContext, opening: AbortSignal) {
  const { values, profile } = connection;
  const location = parseUrl(String(values.url ?? ""));
  if (!isLocation(location)) throw new Failure({ code: "invalid", what: location });
  const options = {
    location,
    dial: context.dial,
    serverAt: (address: HostPort) => serverAt("MongoDB", "url", address, withTls(values)),
    hasRoute: (fieldText(values.ssh) ?? fieldText(values.proxy)) !== undefined,
    login: { user: fieldText(values.user), authSource: fieldText(values.authSource) },
    password: secretSource(context, "password"),
    log: context.sent,
    timeout: context.timeout,
  };
  const decoder = context.decoder?.();
  const client = new Client({ ...options, permit: allowLooking, writes: false });
  const queries = new Queries(client, options.timeout);
  const documents = new Documents(queries, profile.access === "edit", decoder);
  const health = new MongodbHealth(options);

  const session = {
    decoder,
    health,
    edits: mongodbEdits(queries, profile.access, options, decoder),
    async children(parent, request, signal) {
      const { db, collection, id } = requireTarget(parent);
      if (request.refresh) queries.forget();
      if (id) return buildPage([]);
      if (db && collection) {
        const name = { db, collection };
        const listed = request.brief ? (page: readonly Buffer[]) => documents.keep(name, page) : undefined;
        const [page, own] = await Promise.all([
          documentsPage(queries, parent, name, request, signal, listed),
          request.withParent ? findCollection(queries, parent, name, signal).catch(orUnknown) : undefined,
        ]);
        return own ? { ...page, parent: own } : page;
      }
      if (db) return collectionsPage(queries, parent, db, request, signal);
      return databasesPage(parent, await queries.databases(location.db, signal), request);
    },

    async find(address, signal) {
      const { db, collection, id } = parseTarget(address) ?? {};
      if (!db) return undefined;
      const above = { ...address, path: address.path.slice(0, -1), part: undefined };
      if (!collection) {
        const { databases } = await queries.databases(location.db, signal);
        const found = databases.find(({ name }) => name.equals(db));
        return found && databaseNode(above, found);
      }
      if (!id) return findCollection(queries, address, { db, collection }, signal);
      const wanted = parseId(id);
      const document = wanted && (await queries.findOne({ db, collection }, wanted, signal));
      return document && documentNode(above, document, 0);
    },

    async describe(address, signal): Promise<readonly Fact[]> {
      const target = requireTarget(address);
      if (isDocument(target)) return documentFacts(await findDocument(queries, target, signal));
      if (isCollection(target)) return collectionFacts(queries, target, signal);
      if (!target.db) return session.check(signal);
      const collections = await queries.collections(target.db, signal);
      return [{ label: text("Collections"), value: count(collections.length) }];
    },

    read: async (address, range, signal) => documents.read(requireTarget(address), address.part, range, signal),
    async suggest(_way, typed, signal) {
      const [db = "", name = "", id] = /^([^.]*)\.?([^/]*)(?:\/(.*))?$/s.exec(typed.trim())?.slice(1) ?? [];
      const top = root(profile.id, connection.name);
      if (id !== undefined) {
        const collection = { db: Buffer.from(db), collection: Buffer.from(name) };
        const found = await queries.beginningWith(collection, id, SUGGESTIONS, signal);
        return found.map((document) => suggestion(top, db, name, idText(document)));
      }
      const suggestions: Suggestion[] = [];
      for (const database of (await queries.databases(location.db, signal)).databases) {
        if (!matcher(`${db}*`)(shown(database.name))) continue;
        const found = filtered(await queries.collections(database.name, signal), `${name}*`, (one) => shown(one.name));
        suggestions.push(...found.map((one) => suggestion(top, database.name, one.name)));
        if (suggestions.length >= SUGGESTIONS) break;
      }
      return suggestions.slice(0, SUGGESTIONS);
    },

    check: async (signal) =>
      withUrlFacts(await serverFacts(queries, options.timeout(), signal), location, options.hasRoute),
    rights: (signal) => readRights(queries, signal),
    async close() {
      client.close();
      health.close();
    },
  } satisfies Session;
  const search = new WalkSearch(session, {
    unreadable: ({ kind }) =>
      kind === "mongodb.document" ? text("Documents without an _id cannot be searched.") : undefined,
  });
  // Members that respond but cannot serve this connection, as during an election, can still report their health.
  const firstRequest = session.check(opening).catch((error: unknown) => {
    if (!hasCode(error, "unavailable")) throw error;
  });
  return verified({ ...session, search }, firstRequest);
}
