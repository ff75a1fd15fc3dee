// Replaces commands in the palette by their aliases. `toAliasId` says why.
import words from "../../package.nls.json";
import { toAliasId } from "../../src/vscode/command-kit/palette-aliases";
import { type Entry, ID } from "./entry";

/** The commands that had an alias in a release, and need none now. It stays, hidden, since keybindings may use it. */
const RETIRED = `
  addConnection allowEditing count editProfile findEverywhere goToFavorite importConnections lookOnLocalhost
  openManual refreshAll removeProfile restoreCheckpoint saveCheckpoint setPassword showHealth showLag showListTable
  showLocks testConnection cassandra.goToPartition cassandra.search hdfs.goToPath hdfs.search hdfs.setReplication
  hdfs.upload kafka.addPartitions kafka.createTopic kafka.deleteRecords kafka.goToGroup kafka.goToOffset
  kafka.goToTopic kafka.replay kafka.resetOffsets kafka.search kafka.skipRecord
  kafka.tailTopic memcached.deletePattern memcached.goToKey memcached.setKey mongodb.goToDocument
  mongodb.insertDocument mongodb.search rabbitmq.goToExchange rabbitmq.goToQueue rabbitmq.move rabbitmq.peek
  rabbitmq.publish redis.analyzeMemory redis.deletePattern redis.goToKey redis.openKeyAsTable redis.search
  redis.setKey zookeeper.create zookeeper.goToZnode
`.split(/\s+/);

const getName = ({ command }: Entry): string => `${command}`.slice(ID.length + 1);
const toTitleKey = (entry: Entry): string => `alias.${getName(entry)}`;
const isAliased = (entry: Entry): boolean => toTitleKey(entry) in words;
const toAlias = (entry: Entry): Entry => ({ ...entry, command: toAliasId(`${entry.command}`) });

export function withAliases(
  commands: readonly Entry[],
  menus: Readonly<Record<string, Entry[]>>,
): [commands: Entry[], menus: Record<string, Entry[]>] {
  const { commandPalette = [] } = menus;
  const aliased = commands.filter(isAliased);
  const aliases = aliased.map((entry) => ({ ...toAlias(entry), title: `%${toTitleKey(entry)}%` }));
  const retired = commands.filter((entry) => RETIRED.includes(getName(entry))).map(toAlias);
  const items = [
    ...[...aliased, ...retired].map(({ command = "" }) => ({ command, when: "false" })),
    // `hasAlias` needs an item even for an alias that is always listed.
    ...aliased.map(({ command = "" }) =>
      toAlias({ command, when: commandPalette.find((item) => item.command === command)?.when ?? "true" }),
    ),
  ];
  return [
    [...commands, ...aliases, ...retired],
    { ...menus, commandPalette: [...commandPalette.filter((item) => !isAliased(item)), ...items] },
  ];
}
