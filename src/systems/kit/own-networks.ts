// A private address means a different machine on each network, so one is dialed only if this machine is on its network.
import { BlockList, isIP } from "node:net";
import { networkInterfaces } from "node:os";
import { isLoopback } from "./fields";

export const isIpAddress = (host: string): boolean => isIP(host) !== 0;

/** The addresses of this machine's interfaces, each as `10.89.0.1/24`. */
export function listInterfaces(): readonly { readonly name: string; readonly cidr: string | null }[] {
  try {
    return Object.entries(networkInterfaces()).flatMap(([name, all = []]) => all.map(({ cidr }) => ({ name, cidr })));
  } catch {
    // A sandbox may deny the system call.
    return [];
  }
}

/** @param cidr An address of the network with the length of its prefix, such as `10.89.0.1/24`. */
export function isInNetwork(ip: string, cidr: string | null): boolean {
  const [address = "", prefix] = cidr?.split("/") ?? [];
  const family = isIP(ip);
  if (!family || family !== isIP(address) || !(Number(prefix) > 0 && Number(prefix) <= (family === 4 ? 32 : 128)))
    return false;
  const network = new BlockList();
  network.addSubnet(address, Number(prefix), `ipv${family as 4 | 6}`);
  return network.check(ip, `ipv${family as 4 | 6}`);
}

/**
 * Whether this machine has an interface on the network of an announced IP address.
 * @param announcer The host of the server that has announced it. The loopback network of another machine is not ours.
 */
export const isOnOwnNetwork = (
  ip: string,
  announcer: string,
  interfaces = listInterfaces().map(({ cidr }) => cidr),
): boolean => (!isLoopback(ip) || isLoopback(announcer)) && interfaces.some((cidr) => isInNetwork(ip, cidr));
