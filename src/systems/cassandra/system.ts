import { segmentText } from "../../core/address";
import type { System } from "../../core/contract/system";
import { text } from "../../core/text";
import { HEALTH_OFFER } from "../kit/health-offer";
import { declareListedNames } from "../kit/names/code-names";
import { allowed } from "./allowed";
import { connectionSchema } from "./fields";
import { lockRows } from "./locks/offer";
import { describePlace } from "./page/offer";
import { parsePartition } from "./tree/target";

export const cassandra: System = {
  id: "cassandra",
  title: "Cassandra",
  ...connectionSchema,
  offers: {
    health: HEALTH_OFFER,
    overview: { menu: [] },
    locks: lockRows,
    search: {
      unit: "rows",
      placeAt: describePlace,
      menu: ["cassandra.keyspace", "cassandra.table", "cassandra.partition"],
      shortcuts: [{ id: "search", title: text("Search Tables…") }],
    },
  },
  allowed,
  filter: text("Filter Tables…"),
  goTo: [
    {
      id: "goToPartition",
      title: text("Go to Partition…"),
      help: text("A table, or a partition by its key: keyspace.table/key. Commas separate the columns of a key."),
      placeholder: "shop.orders/C-2001",
      parse: parsePartition,
    },
  ],
  // In a table without clustering columns, a row has the address of its partition.
  traitsAt: ({ path }) =>
    path.length > 2 ? { kind: "cassandra.row", readable: true, expandable: false, copyable: true } : undefined,
  menus: { crowded: { "table ": [] }, compared: ["cassandra.table"] },
  disclosure: {
    plainKinds: ["cassandra.keyspace", "cassandra.table", "cassandra.nodes", "cassandra.node"],
    keyDepth: 2,
    // Traces, batches, prepared statements, running queries, settings, and password hashes.
    isUnmaskable: ({ path: [keyspace = ""] }) =>
      /^system(_(auth|traces|distributed|views))?$/.test(segmentText(keyspace) ?? ""),
  },
  names: declareListedNames([{ kinds: ["cassandra.table"], role: text("table") }], "cassandra.keyspace"),
  open: async (...options) => (await import("./session")).openSession(...options),
};
