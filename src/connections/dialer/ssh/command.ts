import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtemp } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Destination } from "../../../core/contract/server";
import { expandHome } from "../../expand-home";

export interface SshTarget {
  readonly destination: string;
  readonly config?: string;
}

/** The effective configuration for a target, with keywords in lower case. */
export type SshConfig = ReadonlyMap<string, string>;

export const IS_WINDOWS = process.platform === "win32";

/** Not the workspace: Windows looks for a program in the working directory first. */
export const workingDirectory = (): string | undefined => (IS_WINDOWS ? homedir() : undefined);

const targetArguments = ({ destination, config }: SshTarget) => [
  ...(config ? ["-F", expandHome(config)] : []),
  "--",
  destination,
];

export async function readConfig(target: SshTarget, signal: AbortSignal): Promise<SshConfig> {
  const options = { signal, cwd: workingDirectory(), windowsHide: true };
  const { stdout } = await promisify(execFile)("ssh", ["-GT", ...targetArguments(target)], options);
  return new Map([...stdout.matchAll(/^(\w+) (.*)$/gm)].map(([, keyword = "", value = ""]) => [keyword, value]));
}

/** Only this user can open it. The path of a socket has about 100 bytes at most, and ssh interprets `:` and `%` in it. */
export const createPrivateDirectory = (): Promise<string> =>
  mkdtemp(join(IS_WINDOWS || /^[\w/.-]{1,60}$/.test(tmpdir()) ? tmpdir() : "/tmp", "co-ssh-"));

/** Where ssh will serve SOCKS. On Windows, it has no Unix sockets. */
export async function chooseEndpoint(dir: string): Promise<Destination> {
  const host = "127.0.0.1";
  if (!IS_WINDOWS) return { host, port: 0, socket: join(dir, "socks") };
  const server = createServer();
  await once(server.listen(0, host), "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return { host, port };
}

export interface SshCommand {
  readonly args: readonly string[];
  /** accepts connections once the command is ready */
  readonly listener: Destination;
}

/** The commands to start, in order. Unlike LogLevel, -v also applies to jump hosts, whose warnings must not be hidden. */
export function tunnelCommands(target: SshTarget, config: SshConfig, endpoint: Destination): readonly SshCommand[] {
  const { host, port, socket } = endpoint;
  const login = (...args: string[]) => ["-vNTax", ...overrides(config), ...args, ...targetArguments(target)];
  const hasForwardings = ["localforward", "remoteforward", "dynamicforward"].some((keyword) => config.has(keyword));
  if (!socket || !(hasForwardings || config.get("clearallforwardings") === "yes")) {
    const args = login("-oControlPath=none", "-oClearAllForwardings=no", "-D", socket ?? `${host}:${port}`);
    return [{ args, listener: endpoint }];
  }
  // The configured forwardings would take the ports of the user's terminal. ClearAllForwardings clears ours as well, and
  // `-O forward` refuses SOCKS on a Unix socket, so a second ssh serves it over the login of the first.
  const control = `${socket}.c`;
  return [
    { args: login("-oClearAllForwardings=yes", "-M", "-S", control), listener: { ...endpoint, socket: control } },
    { args: ["-vN", "-F", "/dev/null", "-S", control, "-O", "proxy", "-D", socket, "unused"], listener: endpoint },
  ];
}

/** Overrides what in a configuration for terminals would detach ssh, run commands or accept any host key. */
function overrides(config: SshConfig): string[] {
  const options = ["ControlPersist=no", "PermitLocalCommand=no", "Tunnel=no", "ExitOnForwardFailure=no"];
  // Only if set, since older versions reject these keywords.
  if (config.get("forkafterauthentication") === "yes") options.push("ForkAfterAuthentication=no");
  if (config.has("remotecommand")) options.push("RemoteCommand=none");
  if (config.get("stricthostkeychecking") === "false") options.push("StrictHostKeyChecking=accept-new");
  if (config.get("serveraliveinterval") === "0") options.push("ServerAliveInterval=10");
  if (IS_WINDOWS) options.push("KbdInteractiveAuthentication=no");
  return options.map((option) => `-o${option}`);
}

/**
 * On Windows a prompt passes through cmd.exe, so a server must not choose its text. Keyboard-interactive logins are
 * therefore off, but that option does not reach jump hosts.
 */
export const canPrompt = (config: SshConfig): boolean =>
  !IS_WINDOWS || !(config.has("proxyjump") || config.has("proxycommand"));
