import type { Finding } from "../../../core/contract/health";
import { count, joinSentences, size, text } from "../../../core/text";
import type { NodeReading } from "./readings";

/** RabbitMQ 3 refuses connections at about 90 %. */
const FILE_DESCRIPTOR_WARNING = 0.8;

/** @param hasAlarm by the health check, which knows of an alarm seconds before the statistics of its node do */
export function nodeFindings(nodes: readonly NodeReading[], hasAlarm: boolean): Finding[] {
  const running = nodes.filter(({ isRunning }) => isRunning);
  const alarms = running.flatMap((node) => [memoryAlarm(node) ?? [], diskAlarm(node) ?? []].flat());
  return [
    ...(hasAlarm && !alarms.length ? [UNNAMED_ALARM] : alarms),
    ...partition(nodes),
    ...running.flatMap((node) => [maintenance(node) ?? [], fileDescriptors(node) ?? []].flat()),
  ];
}

const UNNAMED_ALARM: Finding = {
  rule: "resource-alarm",
  severity: "error",
  text: text("A node has a resource alarm. Memory and disk alarms block publishers on all nodes."),
  fix: text("Run {0} to see the node and the resource.", "rabbitmq-diagnostics alarms"),
  impact: { state: "unavailable", clause: text("RabbitMQ has a resource alarm") },
};

function memoryAlarm({ name, hasMemoryAlarm, memory }: NodeReading): Finding | undefined {
  if (!hasMemoryAlarm) return undefined;
  const found = text("Node {0} has a memory alarm, which blocks publishers on all nodes.", name);
  return {
    rule: "memory-alarm",
    severity: "error",
    text: memory
      ? joinSentences(found, text("It uses {0}; the limit is {1}.", size(memory.value), size(memory.limit)))
      : found,
    fix: text("Consume or purge the longest queues, or raise {0}.", "vm_memory_high_watermark"),
    impact: { state: "unavailable", clause: text("a memory alarm on {0} blocks publishers", name) },
  };
}

function diskAlarm({ name, hasDiskAlarm, disk }: NodeReading): Finding | undefined {
  if (!hasDiskAlarm) return undefined;
  const found = text("Node {0} has a disk alarm, which blocks publishers on all nodes.", name);
  return {
    rule: "disk-alarm",
    severity: "error",
    text: disk
      ? joinSentences(found, text("It has {0} free and needs {1}.", size(disk.value), size(disk.limit)))
      : found,
    fix: text("Free disk space on that node, or lower {0}.", "disk_free_limit"),
    impact: { state: "unavailable", clause: text("a disk alarm on {0} blocks publishers", name) },
  };
}

/** Often only one side reports a partition, and that may be a node that is listed as not running. */
function partition(nodes: readonly NodeReading[]): Finding[] {
  const [widest] = nodes.toSorted((one, other) => (other.partitions?.length ?? 0) - (one.partitions?.length ?? 0));
  if (!widest?.partitions?.length) return [];
  const sides = [widest.name, widest.partitions.join(", ")];
  return [
    {
      rule: "network-partition",
      severity: "error",
      text: text(
        "A network partition separates {0} from {1}. Each side may lose or refuse messages for the other.",
        ...sides,
      ),
      fix: text("Repair the network, then restart the nodes on the side whose changes you can give up."),
      impact: { state: "unavailable", clause: text("a network partition splits the cluster") },
    },
  ];
}

function maintenance({ name, isDrained }: NodeReading): Finding | undefined {
  if (!isDrained) return undefined;
  return {
    rule: "node-in-maintenance",
    severity: "warning",
    text: text(
      "Node {0} is in maintenance mode: it accepts no clients, and its quorum queue members are stopped.",
      name,
    ),
    fix: text("When the maintenance is done, restart the node or run {0}.", "rabbitmq-upgrade revive"),
    impact: { state: "degraded", clause: text("node {0} is in maintenance mode", name) },
  };
}

function fileDescriptors({ name, fileDescriptors: used }: NodeReading): Finding | undefined {
  if (!used || used.value < used.limit * FILE_DESCRIPTOR_WARNING) return undefined;
  return {
    rule: "file-descriptors",
    severity: "warning",
    text: text("Node {0} uses {1} of {2} file descriptors.", name, count(used.value), count(used.limit)),
    fix: text("Raise its limit of open files, or look for clients that leak connections."),
  };
}
