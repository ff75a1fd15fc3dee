import type { Destination } from "../../../core/contract/server";
import type { Connection } from "../../../core/contract/system";
import { pause, throwIfAborted } from "../../../core/deadline";
import { formatUnpauseCommand } from "../../containers/command-lines";
import { type Container, isUp, listBindings } from "../../containers/container";
import { openSocket } from "../socket";
import { type ContainerSocket, ContainerSockets } from "./container-sockets";
import { type ContainerTarget, isLocalHost, listHolders } from "./locate";
import {
  AnnouncedLocator,
  ClaimedPortLocator,
  type ContainerRouteHost,
  createStackLocator,
  findStack,
  type Location,
  type Locator,
} from "./locators";

/** A list serves further sockets for this long. Each is checked against its container anyway. */
const MAX_LIST_AGE_MS = 3_000;
/** An engine binds a port shortly before it lists the container as running. */
const START_DELAY_MS = 500;

/** Leads the sockets of a connection without SSH or a proxy into containers. */
export class ContainerRoute {
  private readonly claimed: ClaimedPortLocator;
  private readonly announced: AnnouncedLocator;
  private sockets?: ContainerSockets;

  constructor(
    private readonly connection: Connection,
    private readonly host: ContainerRouteHost,
  ) {
    this.claimed = new ClaimedPortLocator(connection, host);
    this.announced = new AnnouncedLocator(host);
  }

  /** Resolves with undefined if the address is not a container's, so that the caller connects as usual. */
  async open(destination: Destination, signal: AbortSignal): Promise<ContainerSocket | undefined> {
    if (isLocalPort(destination)) this.announced.addSeed(destination);
    const locator = this.chooseLocator(destination);
    if (!locator) return undefined;
    const locate = (since?: number) => locator.locate(destination, signal, since);
    const open = (location: Location) => this.openLocation(destination, locator, location, signal);
    const startedAt = performance.now();
    const oldest = startedAt - MAX_LIST_AGE_MS;
    const recent = await locate(oldest).catch(() => undefined);
    // An old list proves no failure, and no vacant port.
    if (!recent?.target) return open(await locate(Math.max(locator.provesSince ?? startedAt, oldest)));
    try {
      return await open(recent);
    } catch (error) {
      throwIfAborted(signal);
      const fresh = await locate();
      if (fresh.target && identifyTarget(fresh.target) === identifyTarget(recent.target)) throw error;
      return open(fresh);
    }
  }

  /** Replaces the addresses in an endpoint whose services were last reached elsewhere. */
  correctEndpoint(endpoint: string): string {
    return endpoint.replace(/[^\s,/]+:\d+/g, (address) => this.claimed.moved.get(address) ?? address);
  }

  /** Whether an address that is not local is left to this route, and so needs no DNS. */
  async resolves(destination: Destination, signal: AbortSignal): Promise<boolean> {
    const locator = isLocalPort(destination) ? undefined : this.chooseLocator(destination);
    if (!locator) return false;
    return locator.locate(destination, signal).then(
      ({ target }) => target !== undefined,
      () => true,
    );
  }

  /** Finds the container to which an address leads now, also a typed one. */
  async findContainer(address: Destination, signal: AbortSignal): Promise<Container | undefined> {
    if (!isLocalPort(address)) return (await this.chooseLocator(address)?.locate(address, signal))?.target?.container;
    const { target, all } = await this.claimed.locate(address, signal);
    return (target ?? listHolders(all, address)[0])?.container;
  }

  /** The command line that continues paused containers. */
  async formatUnpause(names: readonly string[]): Promise<string> {
    return formatUnpauseCommand((await this.host.loadContainers()).engine.maker, names);
  }

  /** A typed local address has no locator: it is left alone, and the engine is not asked to open it. */
  private chooseLocator(address: Destination): Locator | undefined {
    if (address.socket !== undefined) return undefined;
    const stack = findStack(this.connection, this.host);
    if (isLocalHost(address.host)) return stack || this.connection.isOfProject ? this.claimed : undefined;
    if (stack) return createStackLocator(stack, this.host);
    return this.announced.hasSeeds ? this.announced : undefined;
  }

  private async openLocation(
    destination: Destination,
    locator: Locator,
    { target, all, isVacant }: Location,
    signal: AbortSignal,
  ): Promise<ContainerSocket | undefined> {
    if (!target) {
      locator.noteReached?.(destination);
      return isVacant ? openVacant(destination, locator, signal) : undefined;
    }
    const containers = await this.host.loadContainers();
    this.sockets ??= new ContainerSockets(containers);
    const opened = await this.sockets.open(target, all, signal);
    locator.noteReached?.(destination, target);
    return opened;
  }
}

const isLocalPort = ({ host, socket }: Destination): boolean => socket === undefined && isLocalHost(host);

/** What accepts at such a port is a program of this machine, or a container that is just starting. */
async function openVacant(destination: Destination, locator: Locator, signal: AbortSignal): Promise<ContainerSocket> {
  const socket = await openSocket(destination, signal);
  try {
    const { all, target } = await locator.locate(destination, signal);
    if (!target && all.some((one) => one.compose && !isUp(one))) {
      await pause(START_DELAY_MS, signal);
      await locator.locate(destination, signal);
    }
    return { socket, isRelayed: false };
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

const identifyTarget = ({ container }: ContainerTarget): string =>
  `${container.id} ${container.state} ${listBindings(container)}`;
