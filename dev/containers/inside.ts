// The first script in the engine's namespaces. It prepares them, starts the engine, runs the command, and exits
// with the command's code. The kernel then kills all other processes.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { waitUntil } from "../servers/process";
import { locateSocket, MACHINE_ADDRESS } from "./configuration";
import type { InsidePlan } from "./engine";
import { ENGINES } from "./engines/engines";
import { thawContainers } from "./leftovers";
import { loadImages } from "./load-images";
import { ENGINE_NAME_VARIABLE, ENGINE_VARIABLE, readNetworkNamespace } from "./namespace";

/** Folders in which an engine keeps state whatever its settings say. `/run` also has the socket of the machine's Docker. */
const PRIVATE_FOLDERS = ["/run", "/dev/shm", "/var/lib/containers"];
const IPV6_SWITCH = "/proc/sys/net/ipv6/conf/default/disable_ipv6";

function prepareNamespaces({ engine, outerNamespace }: InsidePlan): void {
  const namespace = readNetworkNamespace();
  if (process.ppid !== 1 || namespace === outerNamespace) throw new Error("Only engine.ts can start this script.");
  process.env[ENGINE_VARIABLE] = namespace;
  process.env[ENGINE_NAME_VARIABLE] = engine;
  for (const folder of PRIVATE_FOLDERS) {
    mkdirSync(folder, { recursive: true });
    execFileSync("mount", ["-t", "tmpfs", "tmpfs", folder]);
  }
  // A container's interface would get an IPv6 address seconds after its start. Chromium cancels its requests at each
  // new address.
  if (existsSync(IPV6_SWITCH)) writeFileSync(IPV6_SWITCH, "1");
  // With only loopback, Chromium would go offline whenever the last container ends. Both ends of this link stay here.
  const commands = [
    "link add machine0 type veth peer name machine1",
    `address add ${MACHINE_ADDRESS}/32 dev machine0`,
    ...["lo", "machine0", "machine1"].map((name) => `link set ${name} up`),
  ];
  execFileSync("ip", ["-batch", "-"], { input: `${commands.join("\n")}\n` });
}

async function startEngine({ engine, folder }: InsidePlan): Promise<void> {
  const [service, ...peers] = await ENGINES[engine].launch(folder);
  await waitUntil(service, async () => existsSync(locateSocket(folder)), peers);
}

async function runCommand([program = "", ...args]: readonly string[]): Promise<number> {
  const child = spawn(program, args, { stdio: "inherit" });
  // The terminal sends Ctrl-C to the command too, which decides whether it ends.
  process.on("SIGINT", () => {});
  const [code, signal] = (await once(child, "exit")) as [number | null, NodeJS.Signals];
  return code ?? 128 + constants.signals[signal];
}

async function main(): Promise<number> {
  const plan = JSON.parse(process.argv[2] ?? "") as InsidePlan;
  prepareNamespaces(plan);
  process.on("exit", () => thawContainers(plan.folder));
  await startEngine(plan);
  await loadImages(...plan.images);
  return runCommand(plan.command);
}

main().then(process.exit, (error: unknown) => {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
});
