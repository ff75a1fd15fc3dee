import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { compileJava } from "../java";
import { kafkaToolCommand } from "../kafka";
import type { Place } from "../neighbours/neighbour";
import { launch, running, waitUntil } from "../process";
import type { KafkaServer } from "../shared";

const NAME = "connect";
const SINK = "WarehouseSink";

export const connectUrl = (port: number): string => `http://127.0.0.1:${port}`;

/**
 * Starts a standalone worker from Kafka's jars, or finds the one in `dir`. Its connectors end with it. They poll and
 * commit with Connect's defaults, on which the advice for a failed sink depends.
 */
export async function startConnect(kafka: KafkaServer, { libs, dir, port }: Place): Promise<void> {
  const classes = await compileJava(libs, {
    name: "connect-sink",
    folder: __dirname,
    jars: [dirname(kafka.classPath)],
  });
  const services = join(dir, "META-INF", "services");
  mkdirSync(services, { recursive: true });
  writeFileSync(join(services, "org.apache.kafka.connect.sink.SinkConnector"), SINK);
  const properties = [
    `bootstrap.servers=${kafka.brokers.join()}`,
    `listeners=${connectUrl(port)}`,
    "key.converter=org.apache.kafka.connect.storage.StringConverter",
    "value.converter=org.apache.kafka.connect.storage.StringConverter",
    "offset.storage.file.filename=offsets",
    // The default scans every class of every jar.
    "plugin.discovery=service_load",
  ];
  writeFileSync(join(dir, "worker.properties"), properties.join("\n"));
  const withSink = { ...kafka, classPath: [kafka.classPath, classes, dir].join(delimiter) };
  const main = "org.apache.kafka.connect.cli.ConnectStandalone";
  const daemon =
    running(NAME, dir) ??
    (await launch({ name: NAME, dir, cwd: dir, ...kafkaToolCommand(withSink, main, ["worker.properties"]) }));
  await waitUntil(daemon, async () => (await fetch(`${connectUrl(port)}/health`)).ok);
}

/** Creates or replaces a connector of the class `WarehouseSink`. */
export async function putSink(port: number, name: string, settings: Readonly<Record<string, string>>): Promise<void> {
  const response = await fetch(`${connectUrl(port)}/connectors/${encodeURIComponent(name)}/config`, {
    method: "PUT",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ "connector.class": SINK, ...settings }),
  });
  const body = await response.text();
  if (!response.ok) throw new Error(`Connect has refused ${name}: ${body}`);
}
