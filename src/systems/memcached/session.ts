import { type Address, root } from "../../core/address";
import type { Fact } from "../../core/contract/fact";
import type { Connection, Page, Session, SessionContext } from "../../core/contract/system";
import { coverageOf, gap } from "../../core/coverage";
import { Failure, hasCode, isFailure, nothingAt } from "../../core/failure";
import { count, type Text, text, verbatim } from "../../core/text";
import { ONLY_KEYS } from "../../core/wording/advice";
import { secretSource } from "../kit/connection/secret-source";
import { readPart } from "../kit/document-part";
import { fieldText } from "../kit/fields";
import { keyNotFound } from "../kit/keys/not-found";
import { NameTree } from "../kit/names/name-tree";
import { describeIdleReset } from "../kit/search/trace";
import { NO_KEY_FACTS } from "../kit/search/walk-options";
import { WalkSearch } from "../kit/search/walk-search";
import { MemcachedChanges } from "./changes/source";
import { Client } from "./client/client";
import { isDumpGap } from "./client/dump-coverage";
import { ItemTable } from "./client/item-table";
import { Items, type ItemValue, isPlain, itemSource, UNASKABLE } from "./client/items";
import { createServerClock, readStats, serverFacts, versionIn } from "./client/stats";
import { memcachedEdits } from "./edits/source";
import { server } from "./fields";
import { memcachedOverview, memcachedPages } from "./health/metrics";
import { MemcachedHealth } from "./health/source";
import { createKeyspaces, keyFacts, keyNode, toItemStatus } from "./tree/keys";
import { listSlabs, readSlabs, slabFacts, slabNode, slabsNode } from "./tree/slabs";
import { parseTarget, requireTarget, slabsAt } from "./tree/target";
import { WriteCounters } from "./tree/write-counters";
import { MemcachedUsage } from "./usage/source";

export async function openSession(connection: Connection, context: SessionContext, opening: AbortSignal) {
  const { values } = connection;
  const user = fieldText(values.user);
  const client = new Client({
    server: server.of(values),
    dial: context.dial,
    login: user === undefined ? undefined : { user, password: secretSource(context, "password") },
    sent: context.sent,
    timeout: context.timeout,
  });
  const stats = await readStats(client, "", opening);
  const delimiter = () => context.setting("delimiter", ":");
  const top = root(connection.profile.id, connection.name);
  const now = createServerClock(stats);
  const listed = new ItemTable(now);
  const items = new Items(client, versionIn(stats), listed);
  const counters = new WriteCounters();
  const keyspaces = createKeyspaces(client, context, counters, items.keepsOrder ? undefined : listed);
  // The name tree provides the rows of keys and namespaces.
  const tree = new NameTree({
    system: "memcached",
    top,
    delimiter: () => Buffer.from(delimiter()),
    names: (request, signal) => keyspaces.names(0, request, signal),
    isUsualGap: isDumpGap,
    rows: async (keys, above, signal, brief) => {
      const found = brief ? [] : await items.lookAt(keys, signal);
      return keys.map((key, index) => keyNode(top, key, above, found[index], items.isAskable(key)));
    },
  });
  const decoder = context.decoder?.();
  const slabsRow = async (signal: AbortSignal) => slabsNode(top, await readStats(client, "", signal));
  const readNames = (signal: AbortSignal) => keyspaces.names(0, {}, signal);
  const editContext = () => ({ client, items, now, readNames, delimiter: Buffer.from(delimiter()) });
  const describeTrace = items.keepsOrder ? describeHits : describeIdleReset;
  const changes = new MemcachedChanges(
    { client, items, now, timeout: context.timeout },
    delimiter,
    describeTrace(0, true),
  );

  let canList = true;

  const session = {
    decoder,
    changes,
    evictsByUse: async () => !items.keepsOrder,
    edits: memcachedEdits(connection.profile.access, editContext, () => keyspaces.forget(), decoder),
    health: new MemcachedHealth(client, top, context),
    overview: memcachedOverview(client),
    pages: memcachedPages(client),
    usage: new MemcachedUsage(client, delimiter, context.timeout, now),
    suggest: (way, typed, signal) => tree.suggest(way, typed, signal),
    async children(parent, request, signal) {
      if (parseTarget(parent)?.kind === "slabs") return listSlabs(client, top, request, signal);
      if (request.refresh) canList = true;
      const page = await tree.children(parent, request, signal).catch((error: unknown): Page => {
        // A server that cannot list its keys still reports its slabs.
        if (!hasCode(error, "unsupported") || !isFailure(error) || parent.path.length) throw error;
        canList = false;
        const { what, fix = verbatim("") } = error;
        return { nodes: [], coverage: coverageOf(0, gap(text("{0} {1}", what, fix))) };
      });
      const isTop = parent.path.length === 0 && request.cursor === undefined && !request.filter && !request.brief;
      return isTop ? { ...page, nodes: [await slabsRow(signal), ...page.nodes] } : page;
    },

    async probe(levels, signal) {
      const current = await readStats(client, "", signal);
      // Before 1.6, rows take their facts from the latest dump, which another one would clear.
      const stamp = items.keepsOrder && canList ? counters.stamp(current) : undefined;
      const keys = (stamp && keyspaces.probe(new Map([[0, stamp]])).get(0)) ?? "never";
      return levels.map(({ parent }) => {
        if (parseTarget(parent)?.kind === "slabs") return "list";
        if (parent.path.length || typeof keys === "string") return keys;
        return { revision: `${keys.revision} ${JSON.stringify(slabsNode(top, current).detail)}` };
      });
    },

    async find(address, signal) {
      const target = parseTarget(address);
      if (target?.kind !== "slabs") return tree.find(address, signal);
      if (target.id === undefined) return slabsRow(signal);
      const slab = (await readSlabs(client, signal)).find(({ id }) => id === target.id);
      return slab && slabNode(top, slab);
    },

    ancestors(address) {
      const target = parseTarget(address);
      if (target?.kind !== "slabs") return tree.ancestors(address);
      return target.id === undefined ? [top] : [top, slabsAt(top)];
    },

    async describe(address, signal): Promise<readonly Fact[]> {
      const target = requireTarget(address);
      if (target.kind === "slabs" && target.id !== undefined) {
        const slab = (await readSlabs(client, signal)).find(({ id }) => id === target.id);
        if (!slab) throw nothingAt(address);
        return slabFacts(slab);
      }
      if (target.kind === "slabs" || target.kind === "top") return session.check(signal);
      if (target.kind === "namespace") return tree.describeNamespace(target.prefix, signal);
      const [item = {}] = await items.lookAt([target.name], signal);
      if (item === "gone") throw keyNotFound(target.name);
      return keyFacts(target.name, item);
    },

    async read(address, range, signal) {
      const name = requireKey(address);
      let value: ItemValue | undefined;
      const documentPart = await readPart(address.part, range, async (offset, length) => {
        value = await items.read(name, offset, length, signal);
        return value;
      });
      const isWhole = value !== undefined && value.bytes.length === value.total;
      // Saving needs the time to live, in order to keep it, and the CAS value.
      const isKept = value?.ttl !== undefined && value.cas > 0n && isPlain(name);
      const mayWrite = isWhole && isKept && connection.profile.access === "edit";
      const status = range.lines && value ? toItemStatus({ ...value, length: value.total }) : undefined;
      // Following a value that its writers mark as stale would take each request to renew it.
      const mayFollow = status?.revision !== undefined && !value?.wonToken;
      return {
        ...documentPart,
        ...status,
        ...(mayFollow ? { rereading: "trace" } : {}),
        source: itemSource(name, value?.flags),
        ...(value?.wonToken ? { notice: STALE } : {}),
        ...(mayWrite ? { writable: true } : {}),
      };
    },

    async status(address, signal) {
      const name = requireKey(address);
      const [item = {}] = await items.lookAt([name], signal);
      if (item === "gone") throw keyNotFound(name);
      return toItemStatus(item);
    },

    check: async (signal) => serverFacts(await readStats(client, "", signal)),
    async close() {
      keyspaces.close();
      client.close();
    },
  } satisfies Session;
  const unreadable = (key: Uint8Array) => (items.isAskable(key) ? undefined : UNASKABLE);
  const search = new WalkSearch(session, {
    keys: (folder) =>
      ["top", "namespace"].includes(parseTarget(folder)?.kind ?? "") ? { tree, unreadable } : undefined,
    async keyFacts(keys, _first, signal) {
      return (await items.lookAt(keys, signal)).map((item, at) => {
        if (item === "gone") return keyNotFound(keys[at] as Uint8Array);
        return item?.ttl !== undefined
          ? { type: "string", ttlMs: item.ttl < 0 ? null : item.ttl, delimiter: delimiter() }
          : new Failure({
              code: "unsupported",
              what: NO_KEY_FACTS,
            });
      });
    },
    trace: describeTrace,
  });
  return { ...session, search };
}

function requireKey(address: Address): Uint8Array {
  const target = requireTarget(address);
  if (target.kind !== "name") throw new Failure({ code: "invalid", what: ONLY_KEYS });
  return target.name;
}

function describeHits(values: number, isCount: boolean): Text {
  if (isCount) return text("Each value that is read counts as a hit in the server's statistics.");
  return values === 1
    ? text("Searched key names only. Searching 1 value counts as a hit in the server's statistics.")
    : text(
        "Searched key names only. Searching {0} values counts as one hit each in the server's statistics.",
        count(values),
      );
}

const STALE = text(
  "This value is marked as stale. The server asks only the first reader to recache it, and opening this document was that read.",
);
