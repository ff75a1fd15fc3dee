import type { System } from "../../core/contract/system";
import { text } from "../../core/text";
import { HEALTH_OFFER } from "../kit/health-offer";
import { declareListedNames } from "../kit/names/code-names";
import { allowed } from "./allowed";
import { EDITS_OF_RABBITMQ } from "./edits/list";
import { connectionSchema } from "./fields";
import { parseLagTarget, parseQueuePlace, parseTarget, parseTyped } from "./tree/target";

export const rabbitmq: System = {
  id: "rabbitmq",
  title: "RabbitMQ",
  ...connectionSchema,
  allowed,
  edits: EDITS_OF_RABBITMQ,
  filter: text("Filter Queues and Exchanges…"),
  goTo: [
    {
      id: "goToQueue",
      title: text("Go to Queue…"),
      help: text("The name of a queue"),
      placeholder: "mail",
      parse: parseTyped("queues"),
    },
    {
      id: "goToExchange",
      title: text("Go to Exchange…"),
      help: text("The name of an exchange"),
      placeholder: "orders",
      parse: parseTyped("exchanges"),
    },
  ],
  offers: {
    health: HEALTH_OFFER,
    overview: { menu: [] },
    lag: {
      row: "rabbitmq.queue",
      list: "rabbitmq.queues",
      menu: ["rabbitmq.vhost"],
      kinds: ["queue"],
      target: parseLagTarget,
    },
    queues: { menu: ["rabbitmq.queues"], placeAt: parseQueuePlace },
    search: {
      finds: "descriptions",
      menu: ["rabbitmq.vhost", "rabbitmq.queues", "rabbitmq.exchanges", "rabbitmq.connections"],
      marked: ["rabbitmq.vhost", "rabbitmq.queues"],
      shortcuts: [{ id: "search", title: text("Search Queues and Exchanges…") }],
    },
  },
  traitsAt(address) {
    const is = parseTarget(address)?.is;
    const isListed = is === "queue" || is === "exchange" || is === "connection" || is === "channel";
    return isListed ? { kind: `rabbitmq.${is}`, readable: true, expandable: false } : undefined;
  },
  menus: {
    crowded: { "vhost ": [], "queues ": [], "queue ": ["publish", "move"], "exchange ": ["publish"] },
    withoutOpenButton: ["rabbitmq.queue"],
  },
  disclosure: {
    plainKinds: [
      "rabbitmq.vhost",
      "rabbitmq.queues",
      "rabbitmq.exchanges",
      "rabbitmq.connections",
      "rabbitmq.queue",
      "rabbitmq.exchange",
      "rabbitmq.connection",
      "rabbitmq.channel",
    ],
  },
  names: declareListedNames(
    [
      { kinds: ["rabbitmq.queue"], role: text("queue"), segment: "queues" },
      { kinds: ["rabbitmq.exchange"], role: text("exchange"), segment: "exchanges" },
    ],
    "rabbitmq.vhost",
  ),
  open: async (...options) => (await import("./session")).openSession(...options),
};
