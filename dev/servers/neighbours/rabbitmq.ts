import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { rabbitFolder } from "../../../scripts/programs.mjs";
import { REPOSITORY } from "../folders";
import { freePort, isListening, launch, running, waitUntil } from "../process";
import type { Neighbour, Place } from "./neighbour";
import { amqpPort, fillShop } from "./rabbitmq-shop";

const NAME = "rabbitmq";
const AMQP = 5672;

export const rabbitmq: Neighbour = {
  id: NAME,
  title: "RabbitMQ",
  port: 15672,
  start: (place) => startRabbit(place),
  fill: fillShop,

  async live({ dir }) {
    const living = join(dir, "living");
    if (running(WORKERS, living)) return;
    const args = ["--import", "tsx", join(__dirname, "rabbitmq-workers.ts"), `${amqpPort(dir)}`];
    await launch({ name: WORKERS, dir: living, command: process.execPath, args, cwd: REPOSITORY });
  },

  connection: (port) => ({ url: `http://localhost:${port}` }),
};

const WORKERS = "workers";

/** The folder with `rabbitmq-server` and `rabbitmqctl`. */
function installed(): string {
  const folder = rabbitFolder();
  if (folder) return folder;
  throw new Error("rabbitmq-server is missing (Debian: apt install rabbitmq-server, macOS: brew install rabbitmq).");
}

export interface RabbitOptions {
  /** the folder with its commands, for another version than the one that is installed */
  readonly bin?: string;
  /** from which on it blocks publishers: `3GB` */
  readonly memory?: string;
  /** further lines of rabbitmq.conf */
  readonly configuration?: readonly string[];
  /** set for a node of a cluster */
  readonly member?: Member;
}

/** The nodes of a cluster find each other through one port mapper, and share the cookie in its folder. */
export interface Member {
  /** `rabbit-1@localhost` */
  readonly name: string;
  readonly epmd: { readonly dir: string; readonly port: number };
}

/** The ports beside that of the management API, which stay the same as long as the folder does, and its commands. */
interface Node {
  readonly amqp: number;
  readonly epmd: number;
  readonly node: number;
  readonly bin: string;
  readonly member?: Member;
}

const fileOf = (dir: string): string => join(dir, "node.json");

const nodeIn = (dir: string): Node => JSON.parse(readFileSync(fileOf(dir), "utf8"));

/** Programs look for the usual server at its usual port. */
async function chooseNode({ dir, port }: Place, bin: string, member?: Member): Promise<Node> {
  if (existsSync(fileOf(dir))) return { ...nodeIn(dir), bin };
  const isUsual = port === rabbitmq.port && !(await isListening(AMQP));
  const amqp = isUsual ? AMQP : await freePort();
  return { amqp, epmd: member?.epmd.port ?? (await freePort()), node: await freePort(), bin, member };
}

/** Erlang options: one scheduler thread, which does not spin while it waits. */
const SMALL_VM = "+S 1:1 +SDio 1 +A 4 +sbwt none +sbwtdcpu none +sbwtdio none";

/** All that belongs to a node is in its folder, also its port mapper: otherwise, Erlang leaves one running for ever. */
function environment(dir: string, { epmd, node, bin, member }: Node): NodeJS.ProcessEnv {
  const { PATH, LANG = "C.UTF-8" } = process.env;
  return {
    PATH: `${bin}:${PATH}`,
    LANG,
    HOME: member?.epmd.dir ?? dir,
    ERL_EPMD_PORT: `${epmd}`,
    ERL_EPMD_ADDRESS: "127.0.0.1",
    RABBITMQ_NODENAME: member?.name ?? `${NAME}@localhost`,
    RABBITMQ_DIST_PORT: `${node}`,
    RABBITMQ_MNESIA_BASE: join(dir, "data"),
    RABBITMQ_LOG_BASE: join(dir, "logs"),
    RABBITMQ_LOGS: "-",
    RABBITMQ_CONFIG_FILE: join(dir, "rabbitmq.conf"),
    RABBITMQ_ENABLED_PLUGINS_FILE: join(dir, "enabled_plugins"),
    RABBITMQ_CONF_ENV_FILE: join(dir, "no-environment"),
    RABBITMQ_PID_FILE: join(dir, "node-id"),
    // Runs the node itself, not a shell that waits for it.
    RUNNING_UNDER_SYSTEMD: "true",
    // Other nodes may only come from this machine.
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: `${SMALL_VM} -kernel inet_dist_use_interface {127,0,0,1}`,
    RABBITMQ_CTL_ERL_ARGS: SMALL_VM,
  };
}

export async function startRabbit(place: Place, options: RabbitOptions = {}): Promise<void> {
  const { dir, port } = place;
  const { bin = installed(), memory = "512MB", configuration = [], member } = options;
  mkdirSync(dir, { recursive: true });
  const node = await chooseNode(place, bin, member);
  writeFileSync(fileOf(dir), JSON.stringify(node));
  writeFileSync(join(dir, "enabled_plugins"), "[rabbitmq_management].\n");
  writeFileSync(
    join(dir, "rabbitmq.conf"),
    [
      `listeners.tcp.1 = 127.0.0.1:${node.amqp}`,
      "management.tcp.ip = 127.0.0.1",
      `management.tcp.port = ${port}`,
      `vm_memory_high_watermark.absolute = ${memory}`,
      "disk_free_limit.absolute = 10MB",
      ...configuration,
    ].join("\n"),
  );
  const env = environment(dir, node);
  const epmd = existsSync(join(bin, "epmd")) ? join(bin, "epmd") : "epmd";
  const epmdDir = member?.epmd.dir ?? dir;
  if (!running("epmd", epmdDir)) await launch({ name: "epmd", dir: epmdDir, command: epmd, args: [], env });
  const daemon =
    running(NAME, dir) ?? (await launch({ name: NAME, dir, command: join(bin, "rabbitmq-server"), args: [], env }));
  await waitUntil(daemon, async () => (await isListening(port)) && (await isListening(node.amqp)));
}

/** What `rabbitmqctl` prints as JSON about a server in this folder. */
export const rabbitmqctl = async (dir: string, ...args: readonly string[]): Promise<unknown> =>
  JSON.parse(await runRabbitTool(dir, "rabbitmqctl", "--formatter", "json", ...args));

/** The output of a command line tool, such as `rabbitmq-queues`, for the server in this folder. */
export async function runRabbitTool(dir: string, tool: string, ...args: readonly string[]): Promise<string> {
  const node = nodeIn(dir);
  const { stdout } = await promisify(execFile)(join(node.bin, tool), ["-q", ...args], {
    env: environment(dir, node),
    maxBuffer: 64 * 1024 * 1024,
  });
  return stdout;
}
