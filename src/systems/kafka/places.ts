import type { Address } from "../../core/address";
import { shown } from "../../core/bytes";
import type { PageEdit, PlaceOffer, TabOffer } from "../../core/contract/place-page";
import { text, verbatim } from "../../core/text";
import { parseTarget } from "./target";

const PRODUCE: PageEdit = { id: "produceInEditor", label: text("Produce…"), icon: "add" };
const FROM_FILE: PageEdit = { id: "produce", icon: "go-to-file" };
const DELETE_RECORDS: PageEdit = { id: "deleteRecords", icon: "trash" };

const TABS: readonly TabOffer[] = [
  {
    id: "partitions",
    label: text("Partitions"),
    edits: [{ id: "addPartitions", icon: "add" }],
    rowEdits: [DELETE_RECORDS],
  },
  {
    id: "configuration",
    label: text("Configuration"),
    rowEdits: [{ id: "changeConfig", label: text("Change…"), icon: "edit", isDefault: true }],
  },
  { id: "schema", label: text("Schema"), isOptional: true },
];

/** The headings of Kafka's searches, and the page of a topic. */
export function describePlace(address: Address): PlaceOffer | undefined {
  const target = parseTarget(address);
  switch (target?.is) {
    case "root":
    case "topics":
      return { name: text("All Topics"), icon: "search" };
    case "group":
      return { name: verbatim(shown(target.group)), kind: text("Consumer Group"), icon: "organization" };
    case "partition":
      return {
        name: verbatim(`${target.topic}/${target.partition}`),
        kind: text("Partition"),
        icon: "layers",
        primary: PRODUCE,
        edits: [FROM_FILE, DELETE_RECORDS],
      };
    case "topic":
      return {
        name: verbatim(target.topic),
        kind: text("Topic"),
        icon: "output",
        primary: PRODUCE,
        edits: [FROM_FILE, DELETE_RECORDS, { id: "deleteTopic", label: text("Delete Topic…"), icon: "trash" }],
        page: {
          label: text("Records"),
          consumers: { edits: [{ id: "resetOffsets", icon: "history", answers: { topic: target.topic } }] },
          hasHistogram: true,
          tabs: TABS,
        },
      };
    default:
      return undefined;
  }
}
