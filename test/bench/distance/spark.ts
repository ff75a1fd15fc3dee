// The questions of large-table.ts on a Spark beside HDFS, asked by us and by PySpark through the same link.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { PYSPARK } from "../../../dev/servers/neighbours/spark";
import { python } from "../../../dev/servers/python";
import { root } from "../../../src/core/address";
import { startOwnSpark } from "../../spark/own-spark";
import { NEVER } from "../../support/session";
import { thousandths } from "../figures";
import { type Stage, withObserver } from "./compare";
import { type LargeTable, measureOnLink, QUESTIONS } from "./large-table";

const ROUNDS = 3;

interface SparkTable extends LargeTable {
  /** Lets a running Python ask a question in a new session. */
  askPySpark(question: string): Promise<boolean>;
}

export async function setUpSpark({ link, onClose }: Stage, table: LargeTable): Promise<SparkTable> {
  // A cluster's Spark has its HDFS as the default. Spilling would hide the clients' share of the time.
  const spark = await startOwnSpark({
    settings: { "spark.hadoop.fs.defaultFS": table.fs, "spark.driver.memory": "4g" },
  });
  onClose(() => spark.stop());
  const url = `sc://localhost:${await link.relay(spark.port)}`;
  const { command, env } = await python(PYSPARK);
  const args = ["-W", "ignore", join(__dirname, "ask_pyspark.py"), url, table.path, JSON.stringify(table.answers)];
  const peer = spawn(command, args, { env, stdio: ["pipe", "pipe", "inherit"] });
  onClose(async () => peer.kill());
  const lines = createInterface(peer.stdout);
  const ended = once(peer, "exit").then(() => Promise.reject(new Error("PySpark has ended.")));
  const awaitLine = () => Promise.race([once(lines, "line"), ended]);
  await awaitLine();
  return {
    ...table,
    connection: { ...table.connection, spark: url },
    askPySpark: (question) => {
      peer.stdin.write(`${question}\n`);
      return awaitLine().then(() => true);
    },
  };
}

/** Both sides open a new Spark session in each round, and we the table too. A first round warms Spark's JVM. */
export async function compareWithPySpark(
  { link, smoke }: Stage,
  table: SparkTable,
  question: keyof typeof QUESTIONS,
): Promise<object> {
  const rounds = [];
  for (let round = 0; round <= (smoke ? 1 : ROUNDS); round++) {
    const ours = await withObserver([table.connection], async (observer) => {
      await observer.describe(root("p", table.connection.system), NEVER);
      return measureOnLink(link, () => QUESTIONS[question](observer, table.answers, "spark"));
    });
    const peer = await measureOnLink(link, () => table.askPySpark(question));
    if (round > 0) rounds.push({ ours, peer, ratio: thousandths(ours.seconds / peer.seconds) });
  }
  rounds.sort((one, other) => one.ratio - other.ratio);
  return { ...rounds[rounds.length >> 1], worstRatio: rounds.at(-1)?.ratio };
}
