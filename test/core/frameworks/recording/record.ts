// Records what real libraries write, on a server of its own: npx tsx test/core/frameworks/recording/record.ts redis|kafka
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { Redis } from "ioredis";
import { LIBS } from "../../../../dev/servers/folders";
import { compileJava } from "../../../../dev/servers/java";
import { kafkaJars, startKafka, stopKafka } from "../../../../dev/servers/kafka";
import { fetchLibrary, QUICK_JVM } from "../../../../dev/servers/maven";
import { freePort } from "../../../../dev/servers/process";
import { python } from "../../../../dev/servers/python";
import { startRedis, stopRedis } from "../../../../dev/servers/redis";
import { java } from "../../../../scripts/programs.mjs";
import type { RecordedKey } from "./recorded";

const PYTHON = {
  folder: "python-frameworks-1",
  packages: [
    "redis==5.3.1",
    "rq==3.1.0",
    "saq==0.26.4",
    "flask-limiter==4.1.1",
    "limits==5.8.0",
    "Django==5.2.20",
    "djangorestframework==3.18.3",
  ],
};
const NODE = ["rate-limiter-flexible@11.7.1", "rate-limit-redis@6.0.1"];
const SPRING = { name: "spring-kafka-3.3.10", artifacts: ["org.springframework.kafka:spring-kafka:3.3.10"] } as const;
const KAFKA = {
  name: "connect-file-streams-4.3.1",
  artifacts: ["org.apache.kafka:connect-file:4.3.1", "org.apache.kafka:kafka-streams:4.3.1"],
} as const;

function run(cwd: string, command: string, args: readonly string[], env = process.env): void {
  execFileSync(command, args, { cwd, env, stdio: "inherit", timeout: 180_000 });
}

async function recordRedis(dir: string): Promise<unknown> {
  const { command, env } = await python(PYTHON);
  run(dir, "npm", ["install", "--prefix", dir, ...NODE]);
  const { port } = await startRedis({ libs: LIBS, dir, port: await freePort() });
  const client = new Redis(port, "127.0.0.1");
  const seen = new Set<string>();
  const readNewKeys = async () => {
    const keys: RecordedKey[] = [];
    for (const name of (await client.keys("*")).filter((one) => !seen.has(one)).sort()) {
      seen.add(name);
      const [type, ttl] = [await client.type(name), await client.pttl(name)];
      const value = type === "string" ? await client.getBuffer(name) : null;
      keys.push([name, type, ttl < 0 ? null : ttl, value?.toString("latin1") ?? null]);
    }
    return keys;
  };
  try {
    const programs: Record<string, readonly RecordedKey[]> = {};
    for (const name of ["rq_finish", "rq_enqueue", "saq_finish", "saq_enqueue", "flask_limiter", "rest_framework"]) {
      run(dir, command, [join(__dirname, "redis_programs.py"), `${port}`, name], env);
      programs[name] = await readNewKeys();
    }
    run(dir, process.execPath, [join(__dirname, "limiters.cjs"), `${port}`], { NODE_PATH: join(dir, "node_modules") });
    return { ...programs, node_limiters: await readNewKeys() };
  } finally {
    client.disconnect();
    await stopRedis(dir);
  }
}

async function recordKafka(dir: string): Promise<unknown> {
  const spring = [await fetchLibrary(LIBS, SPRING)];
  const kafka = [await kafkaJars(LIBS), await fetchLibrary(LIBS, KAFKA)];
  const classes = await compileJava(LIBS, { name: "frameworks", folder: __dirname, jars: [...kafka, ...spring] });
  try {
    const { brokers } = await startKafka({ libs: LIBS, dir, port: await freePort(), controllerPort: await freePort() });
    for (const [program, jars] of Object.entries({ SpringRetries: spring, ConnectAndStreams: kafka })) {
      const classPath = [classes, ...jars.map((folder) => join(folder, "*"))].join(delimiter);
      run(dir, java(), [...QUICK_JVM, "-cp", classPath, program, brokers.join(",")]);
    }
    return JSON.parse(readFileSync(join(dir, "records.json"), "utf8"));
  } finally {
    await stopKafka(dir);
  }
}

async function main(system: string | undefined): Promise<void> {
  if (system !== "redis" && system !== "kafka") throw new Error("Pass redis or kafka.");
  const dir = mkdtempSync(join(tmpdir(), "frameworks-"));
  try {
    const file = join(__dirname, `${system}.json`);
    writeFileSync(file, JSON.stringify(await (system === "redis" ? recordRedis : recordKafka)(dir)));
    run(__dirname, "npx", ["biome", "format", "--write", file]);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

void main(process.argv[2]);
