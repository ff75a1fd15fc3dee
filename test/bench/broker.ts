import { join } from "node:path";
import { LIBS, LOCAL } from "../../dev/servers/folders";
import { type KafkaStart, startKafka, stopKafka } from "../../dev/servers/kafka";
import { freePort } from "../../dev/servers/process";
import type { KafkaServer } from "../../dev/servers/shared";

interface BrokerOptions extends Pick<KafkaStart, "heap" | "properties"> {
  /** of the folder, whose data outlast the run because filling takes long */
  readonly name: string;
  readonly smoke: boolean;
}

const SMOKE_DIR = join(LOCAL, "bench", "smoke-broker");
let smokeBroker: Promise<KafkaServer> | undefined;

/** Runs a benchmark on a Kafka broker of its own. The smoke runs of one process share a broker, which saves its starts. */
export async function withBroker<T>(
  { name, smoke, ...options }: BrokerOptions,
  use: (server: KafkaServer) => Promise<T>,
): Promise<T> {
  if (smoke) {
    smokeBroker ??= start(SMOKE_DIR);
    return use(await smokeBroker);
  }
  const dir = join(LOCAL, "bench", name);
  try {
    return await use(await start(dir, options));
  } finally {
    await stopKafka(dir);
  }
}

export async function stopSmokeBroker(): Promise<void> {
  if (smokeBroker) await stopKafka(SMOKE_DIR);
}

async function start(dir: string, options: Partial<KafkaStart> = {}): Promise<KafkaServer> {
  return startKafka({ libs: LIBS, dir, port: await freePort(), controllerPort: await freePort(), ...options });
}
