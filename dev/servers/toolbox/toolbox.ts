import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { basename, delimiter, dirname } from "node:path";
import { createInterface } from "node:readline";
import { classPathOptions } from "../class-archive";
import { LIBS } from "../folders";
import { SUPERUSER } from "../hdfs-configuration";
import { chooseJava, compileJava, countedJava } from "../java";
import { buildJavaEnvironment } from "../java-environment";
import { QUICK_JVM } from "../maven";
import type { HdfsServer, KafkaServer } from "../shared";

interface Tool {
  readonly main: string;
  readonly args: readonly string[];
  readonly stdin?: string;
}

interface Printed {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

interface Waiting {
  readonly resolve: (printed: Printed) => void;
  readonly reject: (error: Error) => void;
}

/** One JVM that runs command line tools one after the other. It ends with this process. */
class Toolbox {
  private readonly waiting: Waiting[] = [];

  private constructor(private readonly child: ChildProcessWithoutNullStreams) {
    createInterface({ input: child.stdout }).on("line", (line) =>
      this.waiting.shift()?.resolve(JSON.parse(line) as Printed),
    );
    let said = "";
    child.stderr.on("data", (chunk: Buffer) => {
      said = (said + chunk.toString()).slice(-2_000);
    });
    // Writing to a process that has ended fails; "close" reports that.
    child.stdin.on("error", () => {});
    const gone = (why: string) => {
      for (const { reject } of this.waiting.splice(0)) reject(new Error(`The tools have ended (${why}): ${said}`));
    };
    child.once("error", (cause) => gone(cause.message));
    child.once("close", (code, signal) => gone(`${code ?? signal}`));
    this.hold(false);
  }

  static async start(classPath: string, user: string): Promise<Toolbox> {
    const jars = classPath
      .split(delimiter)
      .filter((part) => basename(part) === "*")
      .map(dirname);
    const classes = await compileJava(LIBS, { name: "toolbox", folder: __dirname, jars });
    const options = ["-Xmx512m", ...QUICK_JVM, "-Dfile.encoding=UTF-8"];
    const args = [...options, ...classPathOptions([classPath, classes].join(delimiter)), "Toolbox"];
    return new Toolbox(
      spawn(countedJava(chooseJava(args)), args, { env: buildJavaEnvironment({ HADOOP_USER_NAME: user }) }),
    );
  }

  get hasEnded(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null;
  }

  /** Returns the output of a tool. Rejects with the output if the exit code is not 0. */
  async run(tool: Tool): Promise<string> {
    this.hold(true);
    try {
      const { code, out, err } = await new Promise<Printed>((resolve, reject) => {
        this.waiting.push({ resolve, reject });
        this.child.stdin.write(`${JSON.stringify(tool)}\n`);
      });
      if (code !== 0) throw new Error(`${tool.main} ended with ${code}:\n${out}${err}`);
      return out;
    } finally {
      if (this.waiting.length === 0) this.hold(false);
    }
  }

  /** The JVM keeps this process alive only while a tool is running. */
  private hold(busy: boolean): void {
    const pipes = [this.child.stdin, this.child.stdout, this.child.stderr] as unknown as readonly Socket[];
    for (const one of [this.child, ...pipes]) busy ? one.ref() : one.unref();
  }
}

const boxes = new Map<string, Promise<Toolbox>>();

async function boxFor(classPath: string, user: string): Promise<Toolbox> {
  const key = `${user} ${classPath}`;
  const known = boxes.get(key);
  if (known && !(await known).hasEnded) return known;
  const fresh = Toolbox.start(classPath, user);
  boxes.set(key, fresh);
  return fresh;
}

/**
 * Runs one of Kafka's command line tools: `kafkaToolOf(server, "org.apache.kafka.tools.TopicCommand", […])`.
 * Rejects with its output if it fails.
 */
export async function kafkaToolOf(
  server: KafkaServer,
  main: string,
  args: readonly string[],
  stdin?: string,
): Promise<string> {
  return (await boxFor(server.classPath, "")).run({ main, args, stdin });
}

/**
 * Runs the real `hdfs dfs <args>` as the superuser or as `user` and returns its output. Rejects with the output if it
 * fails.
 */
export async function dfsOf(server: HdfsServer, args: readonly string[], user = SUPERUSER): Promise<string> {
  const main = "org.apache.hadoop.fs.FsShell";
  return (await boxFor(server.classPath, user)).run({ main, args: ["-fs", server.fs, ...args] });
}

/** Runs the real `hdfs haadmin <args>` and returns its output. */
export async function haAdmin({ classPath }: HdfsServer, ...args: readonly string[]): Promise<string> {
  return (await boxFor(classPath, SUPERUSER)).run({ main: "org.apache.hadoop.hdfs.tools.DFSHAAdmin", args });
}

/** Runs the real `hdfs dfsadmin <args>` and returns its output. */
export async function dfsAdmin({ classPath }: HdfsServer, ...args: readonly string[]): Promise<string> {
  return (await boxFor(classPath, SUPERUSER)).run({ main: "org.apache.hadoop.hdfs.tools.DFSAdmin", args });
}
