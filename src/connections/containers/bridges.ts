// Every engine counts its networks from the same address, so a container's address may lead to another engine's container.
import { isInNetwork, listInterfaces } from "../../systems/kit/own-networks";
import type { ContainerNetwork } from "./container";

/**
 * Whether this machine routes a container's address to the bridge of its own network. Docker names a bridge after the
 * network's random ID; its `docker0` could be any engine's. Podman numbers its bridges, and only root's Podman has them
 * on the machine's own network.
 */
export function hasOwnBridge(
  { id, address, prefixLength }: ContainerNetwork,
  isRootPodman: boolean,
  interfaces = listInterfaces(),
): boolean {
  const isBridge = (name: string) =>
    isRootPodman ? /^(?:cni-)?podman\d+$/.test(name) : id.length >= 12 && name === `br-${id.slice(0, 12)}`;
  // A wider network, such as that of a VPN, loses to the bridge. An equal or narrower one may win.
  const routes = interfaces.filter(
    ({ cidr }) => isInNetwork(address, cidr) && Number(cidr?.split("/")[1]) >= prefixLength,
  );
  return routes.length > 0 && routes.every(({ name, cidr }) => isBridge(name) && cidr?.endsWith(`/${prefixLength}`));
}
