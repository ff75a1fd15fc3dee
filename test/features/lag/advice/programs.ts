// Starts the trial's consumers. Each takes the broker, the name of its group and topic, and then settings and calls as our
// sentences write them. It fails on one that its library does not have. `work=MS` is the time of its handler.
// It prints `got OFFSET` as it begins a record, and ends with its input.
import assert from "node:assert/strict";
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { delimiter, dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { STREAMS } from "../../../../dev/servers/actors/program";
import { LIBS } from "../../../../dev/servers/folders";
import { buildGo } from "../../../../dev/servers/go";
import { compileJava, countedJava } from "../../../../dev/servers/java";
import { fetchLibrary, QUICK_JVM } from "../../../../dev/servers/maven";
import { python } from "../../../../dev/servers/python";
import type { KafkaServer } from "../../../../dev/servers/shared";
import { eventually } from "../../../support/eventually";
import { CONFLUENT_KAFKA } from "../../../systems/kafka/librdkafka";

export type Client = "java" | "librdkafka" | "kafkajs" | "franz-go" | "aiokafka";
export type StartProgram = (client: Client, name: string, settings: readonly string[]) => Running;

const AIOKAFKA = { folder: "python-aiokafka-1", packages: ["aiokafka==0.15.0"] };

export class Running {
  readonly startedAt = Date.now();
  /** The offsets that it has got. */
  readonly offsets: number[] = [];
  private errors = "";
  private readonly exited: Promise<unknown>;

  constructor(readonly child: ChildProcessWithoutNullStreams) {
    this.exited = once(child, "exit");
    createInterface(child.stdout).on("line", (line) => this.offsets.push(Number(line.split(" ")[1])));
    child.stderr.on("data", (chunk) => {
      this.errors += chunk;
    });
  }

  /** Waits until it has begun the record at an offset. */
  async reach(offset: number): Promise<void> {
    await eventually(`offset ${offset}`, () => this.offsets.includes(offset) || this.child.exitCode !== null);
    assert.equal(this.child.exitCode, null, this.errors);
  }

  async end(): Promise<void> {
    this.child.stdin.end();
    await this.exited;
    assert.equal(this.child.exitCode, 0, this.errors);
  }

  async kill(): Promise<void> {
    this.child.kill("SIGKILL");
    await this.exited;
  }
}

export async function preparePrograms({ classPath, brokers }: KafkaServer): Promise<StartProgram> {
  const jars = [dirname(classPath), await fetchLibrary(LIBS, STREAMS)];
  const classes = await compileJava(LIBS, { name: "kafka-advised", folder: __dirname, jars });
  const path = [...jars.map((folder) => join(folder, "*")), classes].join(delimiter);
  const { command, env } = await python(CONFLUENT_KAFKA);
  const { env: aiokafkaEnv } = await python(AIOKAFKA);
  const go = await buildGo("franz-advised", join(__dirname, "franz"));
  const commands: Readonly<Record<Client, () => readonly string[]>> = {
    java: () => [countedJava(), "-Xmx128m", ...QUICK_JVM, "-Dlog4j2.level=OFF", "-cp", path, "Advised"],
    librdkafka: () => [command, join(__dirname, "consumer.py")],
    kafkajs: () => [process.execPath, join(__dirname, "consumer.cjs")],
    "franz-go": () => [go],
    aiokafka: () => [command, join(__dirname, "aiokafka_consumer.py")],
  };
  return (client, name, settings) => {
    const [program = "", ...options] = commands[client]();
    return new Running(
      spawn(program, [...options, brokers.join(), name, ...settings], {
        env: client === "aiokafka" ? aiokafkaEnv : env,
      }),
    );
  };
}
