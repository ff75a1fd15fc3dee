import { spawn } from "node:child_process";
import { once } from "node:events";
import { basename, delimiter, dirname } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { classPathOptions } from "../../../../dev/servers/class-archive";
import { LIBS } from "../../../../dev/servers/folders";
import { SUPERUSER } from "../../../../dev/servers/hdfs-configuration";
import { compileJava, countedJava } from "../../../../dev/servers/java";
import { QUICK_JVM } from "../../../../dev/servers/maven";
import type { HdfsServer } from "../../../../dev/servers/shared";

export interface OpenWriter {
  /** Creates a file, calls `hflush` after each chunk, and leaves it open. A "+" before the path continues an open file. */
  write(path: string, ...chunks: readonly Buffer[]): Promise<void>;
  close(): Promise<void>;
}

/** Starts Hadoop's own client, since WebHDFS cannot flush. */
export async function startOpenWriter({ classPath, fs }: HdfsServer): Promise<OpenWriter> {
  const jars = classPath
    .split(delimiter)
    .filter((part) => basename(part) === "*")
    .map(dirname);
  const classes = await compileJava(LIBS, { name: "open-writer", folder: __dirname, jars });
  const args = [
    "-Xmx128m",
    ...QUICK_JVM,
    ...classPathOptions([classPath, classes].join(delimiter)),
    "OpenWriter",
    fs,
    SUPERUSER,
  ];
  const child = spawn(countedJava(), args);
  // It also logs each file that a test has deleted under it.
  const log = text(child.stderr);
  const ended = once(child, "close");
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    async write(path, ...chunks) {
      child.stdin.write(`${[path, ...chunks.map((chunk) => chunk.toString("base64"))].join(" ")}\n`);
      for (let line = await lines.next(); line.value !== "flushed"; line = await lines.next())
        if (line.done) throw new Error(`The writer ended before it flushed ${path}: ${await log}`);
    },
    async close() {
      child.stdin.end();
      await ended;
    },
  };
}
