import { mkdirSync, mkdtempSync, realpathSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { runClient, runEngine } from "../../../dev/containers/clients";
import { resolveImage } from "../../../dev/containers/images";
import { loadImages } from "../../../dev/containers/load-images";
import { assertBesideEngine } from "../../../dev/containers/namespace";
import { START_TIMEOUT_MS } from "../../../dev/servers/process";
import { hideBridges, pinMacAddresses } from "./addresses";

/** Each look at a log starts Compose, which takes processor time from the starting server. */
const LOG_POLL_MS = 1_000;
const MAX_ERROR_LOG_LINES = 15;

/** The part of an inspection that tests read. */
interface Inspection {
  readonly State: { readonly Running: boolean };
  readonly NetworkSettings: {
    readonly Ports: Readonly<Record<string, readonly { readonly HostPort: string }[] | null>>;
    readonly Networks: Readonly<Record<string, { readonly IPAddress: string }>>;
  };
}

/** A Compose project in a temporary folder, for files that declare `engine`. The folder is removed with the engine. */
export class ComposeProject {
  /** Ends with the project's name, from which Compose takes it. */
  readonly folder: string;

  /** @param files further files, such as `.env`, by their paths in the folder */
  constructor(
    readonly name: string,
    yaml: string,
    files: Readonly<Record<string, string>> = {},
  ) {
    assertBesideEngine();
    this.folder = join(realpathSync(mkdtempSync(join(tmpdir(), "compose-"))), name);
    for (const [path, content] of Object.entries({ "compose.yaml": yaml, ...files })) this.write(path, content);
  }

  write(path: string, content: string): void {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    writeFileSync(join(this.folder, path), content);
  }

  /** Runs any command of Docker Compose in the folder, and returns its stdout. */
  async compose(...args: readonly string[]): Promise<string> {
    const output = await runClient("docker-compose", args, this.folder);
    pinMacAddresses();
    hideBridges();
    return output;
  }

  /** Loads the images, and starts some services or all. Their servers may not be listening yet. */
  async up(...services: readonly string[]): Promise<void> {
    const images = await this.compose("config", "--images", ...services);
    await loadImages(...images.trim().split("\n").map(resolveImage));
    await this.compose("up", "--detach", "--pull", "never", ...services);
  }

  /** Removes the containers with their networks and volumes, as `down -v` does. */
  async down(): Promise<void> {
    await this.compose("down", "--volumes", "--remove-orphans");
  }

  async stop(...services: readonly string[]): Promise<void> {
    await this.compose("stop", ...services);
  }

  /** Runs a command in a service's first container, and returns its stdout without the last line break. */
  async exec(service: string, ...command: readonly string[]): Promise<string> {
    return (await this.compose("exec", "--no-tty", service, ...command)).replace(/\n$/, "");
  }

  /** Waits for a server's start. The log includes earlier starts of the container. Rejects if the container ends. */
  async waitForLog(service: string, pattern: RegExp): Promise<void> {
    for (const start = Date.now(); ; await sleep(LOG_POLL_MS)) {
      const log = await this.compose("logs", "--no-log-prefix", service);
      if (pattern.test(log)) return;
      if (Date.now() - start < START_TIMEOUT_MS && (await this.inspect(service)).State.Running) continue;
      const end = log.split("\n").slice(-MAX_ERROR_LOG_LINES).join("\n");
      throw new Error(`The service ${service} of ${this.name} has not logged ${pattern}:\n${end}`);
    }
  }

  /** The ID of a service's first container, whether it runs or not. */
  async findContainer(service: string): Promise<string> {
    const [id] = (await this.compose("ps", "--all", "--quiet", service)).split("\n");
    if (!id) throw new Error(`The service ${service} of ${this.name} has no container.`);
    return id;
  }

  /** The port on localhost that leads to a port of the service. `compose port` cannot read Podman's response. */
  async findPublishedPort(service: string, port: number): Promise<number> {
    const [binding] = (await this.inspect(service)).NetworkSettings.Ports[`${port}/tcp`] ?? [];
    if (!binding) throw new Error(`The service ${service} of ${this.name} does not publish port ${port}.`);
    return Number(binding.HostPort);
  }

  /** The container's own address in its first network. */
  async findAddress(service: string): Promise<string> {
    const [network] = Object.values((await this.inspect(service)).NetworkSettings.Networks);
    if (!network?.IPAddress) throw new Error(`The service ${service} of ${this.name} has no address.`);
    return network.IPAddress;
  }

  private async inspect(service: string): Promise<Inspection> {
    return JSON.parse(await runEngine("container", "inspect", await this.findContainer(service)))[0];
  }
}
