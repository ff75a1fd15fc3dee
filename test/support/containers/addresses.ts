// Controls the addresses on the containers' networks. It can make them unreachable from the tests, as they are with
// Docker Desktop. Published ports and the traffic between containers still work then.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { CONTAINER_RANGE, PROXY_GROUP } from "../../../dev/containers/configuration";
import { assertBesideEngine } from "../../../dev/containers/namespace";

/**
 * - `direct`: the addresses can be reached, as on Linux.
 * - `desktop`: they are silent, and this machine has no interface on their networks. A container sees the clients of
 *   its published ports at `MACHINE_ADDRESS` instead of its gateway.
 * - `firewall`: they are silent, although this machine has such an interface.
 */
export type AddressAccess = "direct" | "desktop" | "firewall";

interface Bridge {
  readonly ifindex: number;
  readonly ifname: string;
  readonly flags: readonly string[];
  /** Its MAC address. */
  readonly address: string;
  readonly addr_info: readonly { readonly local: string; readonly prefixlen: number }[];
}

/** Drops the connections from this machine to a container, unless they went to a published port. */
const DROP_RULE = [
  `OUTPUT -d ${CONTAINER_RANGE} -m conntrack ! --ctstate DNAT --ctdir ORIGINAL`,
  `-m owner ! --gid-owner ${PROXY_GROUP} -p tcp --syn -j DROP`,
].join(" ");

let current: AddressAccess = "direct";
/** Reports each new address, so that a network that is created later is hidden too. */
let monitor: ChildProcess | undefined;
/** The address of each hidden bridge, such as `10.89.0.1/24`, by the bridge's name. */
const hidden = new Map<string, string>();
/** The indexes of the bridges that keep their MAC address. A network that is created again gets a new index. */
const pinned = new Set<number>();

const run = (program: string, words: string): string =>
  execFileSync(program, words.split(" "), { encoding: "utf8", stdio: "pipe" });
const listBridges = (): Bridge[] => JSON.parse(run("ip", "-json address show type bridge"));

/** Applies to present and future networks. Open connections to containers may break, so connect afterwards. */
export function setAddressAccess(access: AddressAccess): void {
  assertBesideEngine();
  if (current === "desktop") showBridges();
  if (current !== "direct") run("iptables", `-D ${DROP_RULE}`);
  current = access;
  if (access !== "direct") run("iptables", `-A ${DROP_RULE}`);
  if (access !== "desktop") return;
  monitor = spawn("ip", ["-4", "monitor", "address", "route"], { stdio: ["ignore", "pipe", "inherit"] });
  monitor.stdout?.on("data", hideBridges);
  (monitor.stdout as Socket).unref();
  monitor.unref();
  hideBridges();
}

/** On a desktop, replaces each bridge's address by routes. It then is still the gateway, but no interface shows it. */
export function hideBridges(): void {
  if (current !== "desktop") return;
  for (const { ifname, flags, addr_info } of listBridges()) {
    const [address] = addr_info;
    // Docker gives a bridge its address before it brings it up, which adds a route.
    if (!address || !flags.includes("UP")) continue;
    const { local, prefixlen } = address;
    hidden.set(ifname, `${local}/${prefixlen}`);
    changeBridge(ifname, [
      `address delete ${local}/${prefixlen} dev ${ifname}`,
      `route add local ${local} dev ${ifname}`,
      // The gateway is the first address of its network.
      `route add ${local.replace(/\d+$/, (last) => `${Number(last) - 1}`)}/${prefixlen} dev ${ifname}`,
    ]);
  }
}

/**
 * Makes each bridge keep its MAC address. With Netavark 1.4, it takes the lowest one of its containers. After each
 * change, the others cannot reach their gateway or resolve a name for up to a minute.
 */
export function pinMacAddresses(): void {
  for (const { ifindex, ifname, address } of listBridges()) {
    if (!pinned.has(ifindex)) changeBridge(ifname, [`link set dev ${ifname} address ${address}`]);
    pinned.add(ifindex);
  }
}

function showBridges(): void {
  monitor?.kill();
  for (const [name, address] of hidden)
    changeBridge(name, [`route flush table all dev ${name}`, `address add ${address} broadcast + dev ${name}`]);
  hidden.clear();
}

/** Runs commands of `ip`. Podman removes a bridge with its last container, which may happen at any moment. */
function changeBridge(name: string, commands: readonly string[]): void {
  try {
    execFileSync("ip", ["-4", "-batch", "-"], { input: `${commands.join("\n")}\n`, stdio: "pipe" });
  } catch (error) {
    if (listBridges().some(({ ifname }) => ifname === name)) throw error;
  }
}
