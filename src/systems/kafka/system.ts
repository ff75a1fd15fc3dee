import { shownPath } from "../../core/address";
import type { ComparedKind } from "../../core/contract/settings";
import type { System } from "../../core/contract/system";
import { CONNECTION_KIND } from "../../core/contract/system";
import { text } from "../../core/text";
import { HEALTH_OFFER } from "../kit/health-offer";
import { declareListedNames } from "../kit/names/code-names";
import { allowed } from "./allowed";
import { registryAddress } from "./connection/registry-service";
import { EDITS_OF_KAFKA } from "./edits/list";
import { connectionSchema } from "./fields";
import { describePlace } from "./places";
import type { KafkaTarget } from "./target";
import { parseGroup, parseLagTarget, parseRecord, parseTarget } from "./target";

const ON_TOPICS = { places: ["kafka.topic"], lists: [], repeatsClick: true };

const COMPARED: Partial<Record<KafkaTarget["is"], ComparedKind>> = {
  root: "topics",
  topics: "topics",
  topic: "topic",
  configuration: "settings",
  partition: "records",
};

export const kafka: System = {
  id: "kafka",
  title: "Kafka",
  ...connectionSchema,
  allowed,
  edits: EDITS_OF_KAFKA,
  showSavedEdit: async (saved) => (await import("./edits/undo/saved-state")).showSavedEdit(saved),
  settings: [{ name: "showInternal", fallback: false, toggle: "toggleInternal" }],
  filter: text("Filter Topics and Groups…"),
  rareCommands: `showListTable checkSchema registerSchema kafka.filter kafka.toggleInternal kafka.showBrokers
    kafka.showSchemas kafka.showConnectors kafka.showAcls kafka.skipRecord kafka.addPartitions
    kafka.deleteRecords kafka.editAndResend kafka.changeConfig kafka.deleteGroup kafka.deleteTopic
    kafka.restartConnector kafka.pauseConnector kafka.resumeConnector kafka.exportItems kafka.importItems
    kafka.copyTo`,
  goTo: [
    {
      id: "goToTopic",
      title: text("Go to Topic…"),
      help: text("A topic, or one of its partitions: topic/partition"),
      placeholder: "orders",
      parse: parseRecord,
    },
    {
      id: "goToOffset",
      title: text("Go to Offset…"),
      help: text("A record: topic/partition@offset"),
      placeholder: "orders/2@1042",
      link: /(?<![\w./-])[A-Za-z0-9._-]{1,249}[/-]\d{1,10}@\d{1,19}(?![\w@])/g,
      parse: parseRecord,
    },
    {
      id: "goToGroup",
      title: text("Go to Consumer Group…"),
      help: text("A consumer group ID"),
      placeholder: "orders-service",
      parse: parseGroup,
    },
  ],
  offers: {
    health: HEALTH_OFFER,
    overview: { menu: [] },
    lag: {
      kinds: ["group"],
      row: "kafka.group",
      list: "kafka.groups",
      menu: ["kafka.topic", "kafka.topics"],
      target: parseLagTarget,
    },
    listTable: { title: text("Topics"), menu: ["kafka.topics"] },
    search: {
      unit: "records",
      placeAt: describePlace,
      hasTimes: true,
      isRecord: (address) => parseTarget(address)?.is === "record",
      groupAt: (address) => parseLagTarget(address).group,
      follows: () => true,
      titleAt(address, isLive) {
        const kind = parseTarget(address)?.is;
        if (kind !== "topic" && kind !== "partition") return undefined;
        if (isLive) return text("Tail");
        return kind === "topic" ? text("Topic") : text("Records");
      },
      menu: ["kafka.topics", "kafka.partition", "kafka.group"],
      marked: ["kafka.topic", "kafka.topics", "kafka.partition"],
      finds: "records",
      shortcuts: [
        { id: "browseMessages", title: text("Browse Records…"), place: "goTo", rows: ON_TOPICS },
        {
          id: "tailTopic",
          title: text("Tail Topic…"),
          place: "goTo",
          isLive: true,
          rows: { ...ON_TOPICS, icon: "pulse" },
        },
        { id: "search", title: text("Search All Topics…") },
      ],
    },
  },
  hasRegistry: (values) => registryAddress(values) !== undefined,
  hasCheckpoints: true,
  transfer: {
    sources: ["kafka.topic", "kafka.partition", "kafka.record"],
    importers: ["kafka.topics", "kafka.topic"],
    areRecords: true,
    recordsFiles: {
      rows: ["kafka.record"],
      loadLanguage: async () => (await import("./edits/records-file/language")).recordsLanguage,
    },
    target: {
      help: text("The target topic, which must exist"),
      placeholder: "orders",
      depth: 2,
      choices: { one: text("One Topic…"), own: text("Keep the Topic Names") },
      format: (path) => (path[0] === "topics" ? shownPath(path.slice(1, 2)) : ""),
    },
  },
  comparedAs(address) {
    const target = parseTarget(address);
    return target && COMPARED[target.is];
  },
  traitsAt(address, type) {
    const is = parseTarget(address)?.is;
    const row = { kind: `kafka.${is}`, readable: true, expandable: is !== "record" };
    // Only decoding tells whether a record has a schema, so “Open Schema” says if it has none.
    if (is === "record") return { ...row, copyable: type !== "tombstone", hasSchema: true };
    return is === "topic" || is === "partition" || is === "group" ? row : undefined;
  },
  menus: {
    fixedRows: {
      showBrokers: { segment: "brokers" },
      showSchemas: { segment: "schemas", needs: "registry.url" },
      showConnectors: { segment: "connectors", needs: "connect.url", childKind: "kafka.connector" },
      showAcls: { segment: "acls" },
    },
    crowded: {
      "topic ": ["open", "changeConfig", "addPartitions"],
      "(partition|group) ": ["skipRecord"],
      "(topics|connector) ": [],
      "record ": ["decodeAs", "openSchema"],
    },
    compared: [CONNECTION_KIND, "kafka.topics"],
    withoutOpenButton: ["kafka.topic"],
    decodable: ["kafka.record"],
  },
  disclosure: {
    plainKinds: [
      "kafka.topics",
      "kafka.groups",
      "kafka.brokers",
      "kafka.topic",
      "kafka.partition",
      "kafka.configuration",
      "kafka.group",
      "kafka.member",
      "kafka.broker",
      "kafka.schemas",
      "kafka.subject",
      "kafka.version",
      "kafka.connectors",
      "kafka.connectorConfiguration",
      "kafka.acls",
      "kafka.acl",
    ],
  },
  names: declareListedNames([
    { kinds: ["kafka.topic"], role: text("topic"), segment: "topics" },
    { kinds: ["kafka.group"], role: text("consumer group"), segment: "groups" },
  ]),
  open: async (...options) => (await import("./session")).openSession(...options),
};
