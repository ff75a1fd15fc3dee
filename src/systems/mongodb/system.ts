import { segment, segmentText, shownPath } from "../../core/address";
import type { System } from "../../core/contract/system";
import { text } from "../../core/text";
import { HEALTH_OFFER } from "../kit/health-offer";
import { declareListedNames } from "../kit/names/code-names";
import { allowed } from "./allowed";
import { parseLocation } from "./client/location";
import { EDITS_OF_MONGODB } from "./edits/list";
import { connectionSchema } from "./fields";
import { offerPage } from "./page/offer";
import { isDocument, parseTarget, parseTyped } from "./tree/target";

export const mongodb: System = {
  id: "mongodb",
  title: "MongoDB",
  ...connectionSchema,
  allowed,
  defaultDatabase(values) {
    const name = parseLocation(values)?.db;
    return name && segment(name);
  },
  edits: EDITS_OF_MONGODB,
  settings: [
    {
      name: "uuidRepresentation",
      fallback: "unspecified",
      options: ["unspecified", "csharpLegacy", "javaLegacy", "pythonLegacy"],
    },
  ],
  offers: {
    health: HEALTH_OFFER,
    overview: { menu: [] },
    search: {
      unit: "documents",
      placeAt: offerPage,
      titleAt: (address) => offerPage(address)?.page?.label,
      menu: ["mongodb.database", "mongodb.collection", "mongodb.view"],
      marked: ["mongodb.database", "mongodb.collection"],
      shortcuts: [{ id: "search", title: text("Search Documents…") }],
    },
  },
  filter: text("Filter Collections or Documents…"),
  filterHelp: text(
    "Part of a collection's name, or a query for documents: {0}. Leave it empty to show everything.",
    '{ status: "paid", total: { $gt: 100 } }',
  ),
  goTo: [
    {
      id: "goToDocument",
      title: text("Go to Collection or Document…"),
      help: text("A collection, or one of its documents by its _id: database.collection/_id"),
      placeholder: "shop.orders/O-700042",
      parse: parseTyped,
    },
  ],
  hasCheckpoints: true,
  transfer: {
    sources: ["mongodb.database", "mongodb.collection", "mongodb.view", "mongodb.document"],
    importers: ["connection", "mongodb.database", "mongodb.collection"],
    target: {
      help: text("The target collection or database, which may be new"),
      placeholder: "shop.orders",
      depth: 2,
      choices: { one: text("One Collection or Database…"), own: text("Keep the Collection Names") },
      accepts: "anyName",
      format: (path) =>
        path
          .slice(0, 2)
          .map((name) => shownPath([name]))
          .join("."),
    },
  },
  traitsAt: (address) =>
    isDocument(parseTarget(address))
      ? { kind: "mongodb.document", readable: true, expandable: false, copyable: true }
      : undefined,
  menus: { crowded: { "(database|collection|view|document) ": [] }, compared: ["mongodb.collection", "mongodb.view"] },
  disclosure: {
    plainKinds: ["mongodb.database", "mongodb.collection", "mongodb.view"],
    keyDepth: 2,
    hasQueryFilter: true,
    // The oplog, the profiler, the buckets of time series, the bounds of chunks, and password hashes.
    isUnmaskable: ({ path: [db = "", collection = ""] }) =>
      /^(admin|config|local)$/i.test(segmentText(db) ?? "") || /^system\./.test(segmentText(collection) ?? ""),
  },
  names: declareListedNames(
    [{ kinds: ["mongodb.collection", "mongodb.view"], role: text("collection") }],
    "mongodb.database",
  ),
  isCreatedOnWrite: ({ path }) => path.length <= 2,
  open: async (...options) => (await import("./session")).openSession(...options),
};
