import { mkdirSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { LOCAL } from "../folders";
import { countedJava } from "../java";
import { buildJavaEnvironment } from "../java-environment";
import { isListening, launch, running, waitUntil } from "../process";
import { type PythonPackages, python } from "../python";
import type { Neighbour, Place } from "./neighbour";

const NAME = "spark";

/** Apache's own package on PyPI has the server's jars, and PySpark for the tests that compare with it. */
export const PYSPARK: PythonPackages = {
  folder: "python-spark-4.2.0",
  packages: ["pyspark[connect]==4.2.0", "pandas==3.1.2", "pyarrow==27.0.0"],
};

/** A Spark Connect server. Its connection is a field of HDFS, whose example tables it reads. */
export const spark: Neighbour = {
  id: NAME,
  title: "Spark",
  port: 15002,
  start: (place) => startSpark(place),
  fill: async () => {},
  connection: (port) => ({ url: `sc://localhost:${port}` }),
};

export interface SparkOptions {
  readonly packages?: PythonPackages;
  /** `local-cluster[2,1,1024]` starts two executors as processes of their own. */
  readonly master?: string;
  /** The time zone of its JVMs. */
  readonly zone?: string;
  readonly settings?: Readonly<Record<string, string>>;
  readonly jars?: readonly string[];
  /** The command of another Java than the default one. */
  readonly java?: string | undefined;
}

export async function startSpark({ dir, port, log }: Place, options: SparkOptions = {}): Promise<void> {
  const { packages = PYSPARK, master = "local[2]", zone, jars = [] } = options;
  log?.("fetching and starting it; the first time takes a few minutes");
  await python(packages);
  const home = join(LOCAL, packages.folder, "packages", "pyspark");
  mkdirSync(dir, { recursive: true });
  const settings = {
    "spark.connect.grpc.binding.address": "127.0.0.1",
    "spark.connect.grpc.binding.port": `${port}`,
    "spark.driver.host": "127.0.0.1",
    "spark.driver.memory": "2g",
    "spark.ui.enabled": "false",
    "spark.local.dir": dir,
    "spark.sql.shuffle.partitions": "8",
    ...options.settings,
  };
  const args = [
    ...["--master", master, "--class", "org.apache.spark.sql.connect.service.SparkConnectServer"],
    ...Object.entries(settings).flatMap(([name, value]) => ["--conf", `${name}=${value}`]),
    ...(jars.length > 0 ? ["--driver-class-path", jars.join(":")] : []),
    "spark-internal",
  ];
  const env = buildJavaEnvironment({
    SPARK_HOME: home,
    SPARK_LOCAL_IP: "127.0.0.1",
    // A worker of `local-cluster` looks for a source tree without it.
    SPARK_SCALA_VERSION: "2.13",
    SPARK_WORKER_DIR: join(dir, "work"),
    HADOOP_USER_NAME: "hadoop",
    ...(zone && { TZ: zone }),
    ...(options.java && isAbsolute(options.java) && { JAVA_HOME: join(options.java, "../..") }),
  });
  countedJava();
  const command = join(home, "bin", "spark-submit");
  const daemon = running(NAME, dir) ?? (await launch({ name: NAME, dir, command, args, env, cwd: dir }));
  await waitUntil(daemon, () => isListening(port));
}
