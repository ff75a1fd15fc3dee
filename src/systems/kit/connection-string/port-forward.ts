import { parseCommandLine } from "./command-line";

export interface PortForward {
  /** The address on this machine, as `host:port`. */
  readonly address: string;
  /** The forwarded resource, such as `svc/kafka`. Like the remote port, it may tell the system. */
  readonly resource: string;
  readonly remotePort: number;
}

const KUBECTL = { name: /^(kubectl|oc)$/, switches: /^--(insecure-skip-tls-verify|disable-compression)$/ };

/** Reads the first port of `kubectl port-forward`. Undefined if the local port is left to chance, as in `:9092`. */
export function parsePortForward(input: string): PortForward | undefined {
  const { operands = [], options = [] } = parseCommandLine(input, KUBECTL) ?? {};
  const [verb, resource = "", ports = ""] = operands;
  const [, local, remote = local] = /^([1-9]\d{0,4})(?::([\w-]+))?$/.exec(ports) ?? [];
  if (verb !== "port-forward" || !local) return undefined;
  const [bound = ""] = options.find(([name]) => name === "--address")?.[1].split(",") ?? [];
  const host = ["", "0.0.0.0", "::"].includes(bound) ? "localhost" : bound.includes(":") ? `[${bound}]` : bound;
  return { address: `${host}:${local}`, resource, remotePort: Number(remote) };
}
