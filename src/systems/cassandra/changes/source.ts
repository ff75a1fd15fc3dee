import { type Address, child, segmentText } from "../../../core/address";
import type { ItemName, ItemSource } from "../../../core/contract/changes";
import type { ValueDecoder } from "../../../core/contract/decoding";
import { Failure, nothingAt } from "../../../core/failure";
import { text } from "../../../core/text";
import { decodedJson } from "../../../core/values/decoded-json";
import { type PlacePage, scanPlaces } from "../../kit/changes/scan-places";
import { DocumentDecoder } from "../../kit/decoded-value";
import { RecentCache } from "../../kit/recent-cache";
import { readSystem } from "../client/schema";
import { isInternal } from "../client/select";
import { decodeRow, listColumns, MAX_JSON_LENGTH } from "../documents/document";
import { requireTarget } from "../tree/target";
import type { View } from "../tree/view";
import { describeChange, listCells, parseSchema, STATIC_ONLY } from "./row-state";
import { scanRows } from "./scan-rows";

/** How long it is remembered whether the cluster has several nodes. */
const PEERS_LIFETIME_MS = 60_000;

const READ_REPAIR = text("Reading rows from a quorum makes Cassandra repair replicas that differ, which is a write.");

export function cassandraChanges(view: View, decoder: ValueDecoder | undefined): ItemSource {
  const peers = new RecentCache<boolean>(PEERS_LIFETIME_MS);
  const hasPeers = (signal: AbortSignal) =>
    peers.load(
      "",
      signal,
      async () => (await readSystem(view.client, "system.peers", { peer: "inet" }, signal)).length > 0,
    );

  /** Materialized views repeat their tables. @param keyspace absent: all but Cassandra's own */
  async function listTables(keyspace: string | undefined, signal: AbortSignal): Promise<PlacePage> {
    const tables = await view.schema.tables(signal, keyspace);
    const places = tables
      .filter((table) => table.base === undefined && (keyspace !== undefined || !isInternal(table.keyspace)))
      .map((table) => child(view.top, table.keyspace, table.name));
    const isEmpty = keyspace !== undefined && !tables.length;
    const isAbsent = isEmpty && !(await view.schema.keyspaces(signal)).some(({ name }) => name === keyspace);
    return { items: [], places, isAbsent };
  }

  return {
    kind: "items",
    trace: async (_address, signal) => ((await hasPeers(signal)) ? READ_REPAIR : undefined),
    async scan(address, { cursor, readsValues }, signal) {
      if (cursor === undefined) view.schema.forget();
      const isReplicated = await hasPeers(signal);
      const read = async (place: Address, inner: string | undefined): Promise<PlacePage> => {
        const target = requireTarget(place);
        if ("table" in target) return scanRows(view, target, { cursor: inner, readsValues, isReplicated }, signal);
        if (target.is === "top") return listTables(undefined, signal);
        if (target.is === "keyspace") return listTables(target.keyspace, signal);
        throw new Failure({ code: "invalid", what: text("Nodes have no rows to mark.") });
      };
      return scanPlaces(address, cursor, read, signal);
    },
    async toDocument(address, { type, value, schema }, signal) {
      const target = requireTarget(address);
      if (!("table" in target) || schema === undefined) throw nothingAt(address);
      const columns = parseSchema(schema);
      const blobs = decoder && new DocumentDecoder(decoder, signal);
      const row = await decodeRow(target, columns, listCells(listColumns(columns), value), blobs);
      const bytes = Buffer.from(`${decodedJson(type === STATIC_ONLY ? [row] : row, { maxLength: MAX_JSON_LENGTH })}\n`);
      return { bytes, total: bytes.length, language: "json" };
    },
    nameItem,
    describeChange,
  };
}

function nameItem({ path }: Address): ItemName {
  const [scope, table = "", ...key] = path.map((name) => segmentText(name) ?? name);
  return { path: table, member: key.join("/"), scope };
}
