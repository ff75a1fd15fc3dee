// The command line only imports. For another write, it names the command of the system's own tools.

const WRITES: readonly (readonly [commands: RegExp, advice: string])[] = [
  [
    /^(del|delete|rm|remove|unlink)$/,
    "redis-cli UNLINK KEY, kafka-topics.sh --delete --topic TOPIC or hdfs dfs -rm PATH",
  ],
  [/^(reset|reset-offsets|skip|seek)$/, "kafka-consumer-groups.sh --group GROUP --topic TOPIC --reset-offsets"],
  [
    /^(produce|send|publish|set|put|write)$/,
    "kafka-console-producer.sh or redis-cli SET, or pipe the data into import ADDRESS -",
  ],
];

/** The advice for a command that this program lacks because it would write. */
export function adviseOnWrite(command: string): string | undefined {
  const advice = WRITES.find(([commands]) => commands.test(command))?.[1];
  return advice && `Only import writes. Use the system's own command, such as ${advice}.`;
}
