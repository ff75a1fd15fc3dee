import assert from "node:assert/strict";
import { hasOwnBridge } from "../../../src/connections/containers/bridges";

const ID = "3f9a1c0b7d52e4a8b6c1d0e9f8a7b6c5d4e3f2a1b0c9d8e7f6a5b4c3d2e1f0a9";
const NETWORK = { id: ID, name: "shop", address: "172.18.0.2", prefixLength: 16, gateway: "", otherAddress: "" };
const BRIDGE = { "br-3f9a1c0b7d52": "172.18.0.1/16" };

describe("a container's address", () => {
  for (const [title, interfaces, isRootPodman, expected] of [
    ["on the bridge with its network's ID", BRIDGE, false, true],
    ["beside a wider VPN", { ...BRIDGE, tun0: "172.16.0.9/12" }, false, true],
    ["on a bridge of root's Podman", { podman1: "172.18.0.1/16" }, true, true],
    ["on another Docker's bridge", { "br-0123456789ab": "172.18.0.1/16" }, false, false],
    ["on docker0", { docker0: "172.18.0.1/16" }, false, false],
    ["of a rootless Podman on root's bridge", { podman1: "172.18.0.1/16" }, false, false],
    ["of root's Podman on Docker's bridge", { "br-0123456789ab": "172.18.0.1/16" }, true, false],
    ["that two bridges have", { ...BRIDGE, "br-0123456789ab": "172.18.0.1/16" }, false, false],
    ["that a narrower VPN has", { ...BRIDGE, tun0: "172.18.0.9/24" }, false, false],
    ["without an interface", { eth0: "10.0.0.5/24" }, false, false],
  ] as const)
    it(`${title} is ${expected ? "dialed" : "not dialed"}`, () => {
      const list = Object.entries(interfaces).map(([name, cidr]) => ({ name, cidr }));
      assert.equal(hasOwnBridge(NETWORK, isRootPodman, list), expected);
    });
});
