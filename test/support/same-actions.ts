// Compares the menu of a real row in the tree with the menu that a page gives the same item.
import assert from "node:assert/strict";
import type { Access, Connection, Node } from "../../src/core/contract/system";
import { type ItemHost, ItemMenus } from "../../src/vscode/panels/frame/item-menus";
import { buildContextValue } from "../../src/vscode/tree/context-value";
import { listCommands, PREFIX } from "./tree-menus";

/** The kinds of rows that some page lists. */
export const LISTED_KINDS = [
  ...["hdfs.directory", "hdfs.file", "redis.key", "kafka.topic", "kafka.partition", "kafka.record", "kafka.group"],
  ...["rabbitmq.queue", "rabbitmq.exchange", "memcached.key", "mongodb.document", "cassandra.row", "zookeeper.znode"],
];

/**
 * A page has its own Refresh, and decides by itself whether a record may have a schema. The other commands open what a
 * click opens in the tree.
 */
const NOT_COMPARED = ["refreshNode", "openSchema", "showEntries", "kafka.browseMessages", "kafka.tailTopic"];

export const createConnection = (system: string, access: Access): Connection => ({
  profile: { id: "p", name: "p", access },
  name: system,
  system,
  values: {},
});

export const createItemMenus = (findConnection: ItemHost["findConnection"], run: ItemHost["run"] = async () => false) =>
  new ItemMenus({ findConnection, findMarks: () => undefined, getTitle: (command) => command, run });

/** What a page knows about the item besides its address. */
function findType({ kind, collectionType, hasBytes, copyable }: Node): string | undefined {
  if (kind === "redis.key") return hasBytes ? "string" : collectionType;
  return kind === "kafka.record" && !copyable ? "tombstone" : /^hdfs\.(.*)/.exec(kind)?.[1];
}

export async function assertSameActions(node: Node): Promise<void> {
  // No search finds a key that cannot be read.
  if (!LISTED_KINDS.includes(node.kind) || !(node.readable || node.expandable)) return;
  const [system = ""] = node.kind.split(".");
  const compared = (commands: readonly string[]) => commands.filter((one) => !NOT_COMPARED.includes(one)).sort();
  for (const access of ["observe", "edit"] as const) {
    const connection = createConnection(system, access);
    const viewItem = `${buildContextValue(node, connection)} system:${system}`;
    const item = { address: node.address, type: findType(node) };
    const { menus = {} } = await createItemMenus(() => connection).attach([{ id: "row", cells: {}, item }]);
    const onPage = Object.values(menus).flatMap((menu) => menu.map(({ command }) => command));
    assert.deepEqual(compared(onPage), compared(listCommands({ view: `${PREFIX}tree`, viewItem })), viewItem);
  }
}
