/**
 * The edits that people also know by other words. The palette searches only titles, and a command has the same title
 * in every menu, so the palette lists an alias instead. Its title is `alias.<edit>` of package.nls*.json.
 */
const ALIASED_EDITS = [
  "hdfs.download",
  "hdfs.makeDirectory",
  "redis.setTtl",
  "redis.deletePattern",
  "memcached.setTtl",
  "memcached.deletePattern",
  "kafka.createTopic",
  "kafka.produceInEditor",
  "kafka.resetOffsets",
  "kafka.deleteRecords",
  "rabbitmq.move",
];

/** The command that stands for an edit in the palette, if that is not the edit's own. */
export const findPaletteAlias = (command: string): string | undefined =>
  ALIASED_EDITS.includes(command) ? `${command}FromPalette` : undefined;
