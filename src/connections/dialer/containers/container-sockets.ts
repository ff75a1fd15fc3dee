import type { Socket } from "node:net";
import { noteActivity } from "../../../core/activity";
import { throwIfAborted, withDeadline } from "../../../core/deadline";
import { verbatim } from "../../../core/text";
import { errorCode } from "../../../systems/kit/network-failure";
import { joined, RecentCache } from "../../../systems/kit/recent-cache";
import { type Container, findSharedAddress, isSameGroup, isUp, listBindings } from "../../containers/container";
import type { Containers } from "../../containers/containers";
import { findFreePort } from "../../containers/relay/local-sockets";
import { openSocket } from "../socket";
import { containerChanged, containerPaused, noRelayProgram, refusedInContainer, relayNotAllowed } from "./failures";
import type { ContainerTarget } from "./locate";

export interface ContainerSocket {
  readonly socket: Socket;
  readonly isRelayed: boolean;
}

/** A bridge of this machine responds at once. Silence means that a firewall or a virtual machine is in between. */
const MAX_ADDRESS_WAIT_MS = 1_000;
/** The time for which a blocked network, or a container without a relay's programs, is not tried again. */
const REMEMBER_MS = 60_000;
const MAX_REMEMBERED = 100;
const MAX_RELAY_CONTAINERS = 4;
/** A call waits this long beyond its deadline for the user's answer. A later answer serves the next call. */
const MAX_ANSWER_WAIT_MS = 60_000;
const ACTIVITY_INTERVAL_MS = 200;

/**
 * Opens sockets to containers: through a published port, else at the container's own address, else through a relay.
 * Ports and addresses are reused, so a socket is handed out only if its container still has them once it is open.
 */
export class ContainerSockets {
  private readonly blockedNetworks = new RecentCache<true>(REMEMBER_MS, MAX_REMEMBERED);
  private readonly withoutPrograms = new RecentCache<true>(REMEMBER_MS, MAX_REMEMBERED);

  constructor(private readonly containers: Containers) {}

  /** @param all The containers of the list in which the target was found. */
  async open(target: ContainerTarget, all: readonly Container[], signal: AbortSignal): Promise<ContainerSocket> {
    const socket = target.published
      ? await openSocket(target.published, signal)
      : await this.openAddress(target, signal);
    if (!socket) return { socket: await this.openRelay(target, all, signal), isRelayed: true };
    try {
      await this.assertUnchanged(target.container, signal);
      return { socket, isRelayed: false };
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  private async assertUnchanged(container: Container, signal: AbortSignal): Promise<void> {
    const now = await this.containers.engine.refresh(container, signal);
    if (!now || !isUp(now) || listBindings(now) !== listBindings(container)) throw containerChanged(container);
    // The kernel accepts connections for a paused server, which would then be silent until the deadline.
    if (now.state === "paused") throw containerPaused(container, this.containers.engine.maker);
  }

  /** Resolves with undefined if this machine cannot reach the container's address. */
  private async openAddress({ container, port }: ContainerTarget, signal: AbortSignal): Promise<Socket | undefined> {
    const bridged = await this.containers.engine.listBridgedNetworks(container);
    const network = bridged.find(({ name }) => !this.blockedNetworks.get(name));
    if (!network) return undefined;
    const { address: host, name } = network;
    try {
      return await withDeadline(verbatim(host), MAX_ADDRESS_WAIT_MS, signal, (inner) =>
        openSocket({ host, port }, inner),
      );
    } catch (error) {
      throwIfAborted(signal);
      if (errorCode(error) === "ECONNREFUSED") throw refusedInContainer(container, port, "Connection refused");
      await this.assertUnchanged(container, signal);
      this.blockedNetworks.set(name, true);
      return undefined;
    }
  }

  private async openRelay(target: ContainerTarget, all: readonly Container[], signal: AbortSignal): Promise<Socket> {
    const { container, port } = target;
    if (container.state === "paused") throw containerPaused(container, this.containers.engine.maker);
    if (!(await this.awaitConsent(container, signal)))
      throw relayNotAllowed(container, port, await proposePortsLine(port, all));
    const neighbors = all.filter(
      (one) =>
        one !== container &&
        one.state === "running" &&
        isSameGroup(one, container) &&
        findSharedAddress(one, container),
    );
    for (const host of [container, ...neighbors].slice(0, MAX_RELAY_CONTAINERS)) {
      if (this.withoutPrograms.get(host.id)) continue;
      // A server that is bound to its host name does not listen on loopback.
      const address = { host: findSharedAddress(host, container) ?? "127.0.0.1", port };
      if (host !== container) await this.assertUnchanged(container, signal);
      const outcome = await this.containers.relays.connect(host, address, signal);
      if (outcome.kind === "open") return outcome.socket;
      if (outcome.kind === "failed") throw refusedInContainer(container, port, outcome.reason);
      await this.assertUnchanged(host, signal);
      this.withoutPrograms.set(host.id, true);
    }
    throw noRelayProgram(container, port, await proposePortsLine(port, all));
  }

  /** An open question counts as activity, so that the click that has caused it still succeeds after the answer. */
  private async awaitConsent(container: Container, signal: AbortSignal): Promise<boolean> {
    const answer = this.containers.consent.request(container);
    const timer = setInterval(noteActivity, ACTIVITY_INTERVAL_MS, signal);
    try {
      await joined(answer, AbortSignal.any([signal, AbortSignal.timeout(MAX_ANSWER_WAIT_MS)]));
    } catch {
      throwIfAborted(signal);
      return false;
    } finally {
      clearInterval(timer);
    }
    return answer;
  }
}

async function proposePortsLine(port: number, all: readonly Container[]): Promise<string> {
  const taken = new Set(all.flatMap(({ ports }) => ports.map(({ hostPort }) => hostPort)));
  return `127.0.0.1:${await findFreePort(port, taken)}:${port}`;
}
