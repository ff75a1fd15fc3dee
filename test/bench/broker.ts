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

/** Starts a benchmark's own Kafka broker. The smoke runs of one process share a broker, which saves its starts. */
export function openBroker(
  { name, smoke, ...options }: BrokerOptions,
  onClose: (close: () => Promise<unknown>) => void,
): Promise<KafkaServer> {
  if (smoke) {
    smokeBroker ??= start(SMOKE_DIR);
    return smokeBroker;
  }
  const dir = join(LOCAL, "bench", name);
  onClose(() => stopKafka(dir));
  return start(dir, options);
}

export async function withBroker<T>(options: BrokerOptions, use: (server: KafkaServer) => Promise<T>): Promise<T> {
  const closers: (() => Promise<unknown>)[] = [];
  try {
    return await use(await openBroker(options, (close) => closers.push(close)));
  } finally {
    for (const close of closers) await close();
  }
}

export async function stopSmokeBroker(): Promise<void> {
  if (smokeBroker) await stopKafka(SMOKE_DIR);
}

async function start(dir: string, options: Partial<KafkaStart> = {}): Promise<KafkaServer> {
  return startKafka({ libs: LIBS, dir, port: await freePort(), controllerPort: await freePort(), ...options });
}
