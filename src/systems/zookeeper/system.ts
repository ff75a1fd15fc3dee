import type { System } from "../../core/contract/system";
import { text } from "../../core/text";
import { HEALTH_OFFER } from "../kit/health-offer";
import { declarePathNames } from "../kit/names/code-names";
import { allowed } from "./allowed";
import { EDITS_OF_ZOOKEEPER } from "./edits/list";
import { connectionSchema } from "./fields";
import { lockRows } from "./locks/offer";
import { parseTyped } from "./tree/target";

export const zookeeper: System = {
  id: "zookeeper",
  title: "ZooKeeper",
  ...connectionSchema,
  offers: {
    health: HEALTH_OFFER,
    overview: { menu: [] },
    locks: lockRows,
    search: {
      unit: "znodes",
      menu: ["zookeeper.znode"],
      hasTimes: true,
      shortcuts: [{ id: "search", title: text("Search Znodes…") }],
    },
  },
  edits: EDITS_OF_ZOOKEEPER,
  allowed,
  filter: text("Filter Znodes…"),
  goTo: [
    {
      id: "goToZnode",
      title: text("Go to Znode…"),
      help: text("The absolute path of a znode"),
      placeholder: "/shop/config",
      parse: parseTyped,
    },
  ],
  traitsAt: ({ path }) =>
    path.length
      ? { kind: "zookeeper.znode", readable: true, expandable: false, hasBytes: true, copyable: true }
      : undefined,
  menus: { crowded: { "znode ": [] } },
  disclosure: {
    plainKinds: ["zookeeper.znode"],
  },
  names: declarePathNames(["zookeeper.znode"]),
  open: async (...options) => (await import("./session")).openSession(...options),
};
