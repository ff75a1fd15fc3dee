// The three ways to find the container behind an address. `ContainerRoute` chooses one for each address.
import { resolve } from "node:path";
import type { Connection } from "../../../core/contract/system";
import { withDeadline } from "../../../core/deadline";
import { fieldText, formatHostPort, type HostPort } from "../../../systems/kit/fields";
import { isIpAddress } from "../../../systems/kit/own-networks";
import type { Container } from "../../containers/container";
import type { Containers } from "../../containers/containers";
import { ENGINE } from "../../containers/engine-client";
import { parseStackName, type StackName } from "../../containers/own-stack";
import { expandHome } from "../../expand-home";
import { engineTurnedOff, noEngine } from "./failures";
import {
  type ContainerTarget,
  listHolders,
  locateBeside,
  locateClaimedPort,
  locateInStack,
  type PortClaim,
} from "./locate";

/** What the route needs from its surroundings. */
export interface ContainerRouteHost {
  timeout(): number;
  loadContainers(): Promise<Containers>;
  /** The folder at which a relative path in the field `compose` starts. */
  readonly getFolder?: () => string | undefined;
  /** Lists the services of the project that should have a port which one of its connections dials. */
  readonly listClaims?: (connection: Connection, port: number) => Promise<readonly PortClaim[]>;
  /** Remembers that such a port has led to the usual project of a Compose file; see `PortClaim.needsUsualProject`. */
  readonly noteUsualStack?: (file: string) => void;
}

/** The result of looking up an address in one list of the containers. */
export interface Location {
  readonly all: readonly Container[];
  readonly target?: ContainerTarget;
  /** True for a port that a stack may claim, but that no container has. */
  readonly isVacant?: boolean;
}

export interface Locator {
  /** @param since See `ContainerEngine.list`. */
  locate(address: HostPort, signal: AbortSignal, since?: number): Promise<Location>;
  /** A list from this time on proves that an address is no container's. Without it, only a new list does. */
  readonly provesSince?: number;
  /** Is told where a socket has led. There is no target if it is not a container's. */
  noteReached?(address: HostPort, target?: ContainerTarget): void;
}

export function findStack({ values }: Connection, host: ContainerRouteHost): StackName | undefined {
  const written = fieldText(values.compose);
  if (!written) return undefined;
  const { file, project } = parseStackName(written);
  return { file: resolve(host.getFolder?.() ?? "", expandHome(file)), project };
}

/** A local port that the connection's project claims must not belong to another project. */
export class ClaimedPortLocator implements Locator {
  /** The address at which each claimed port was last reached. Its service may have been started with another. */
  readonly moved = new Map<string, string>();
  /** The Compose project to which a claimed port has led. */
  private reachedProject?: string;

  constructor(
    private readonly connection: Connection,
    private readonly host: ContainerRouteHost,
  ) {}

  async locate(address: HostPort, signal: AbortSignal, since?: number): Promise<Location> {
    const { connection, host } = this;
    const { engine } = await host.loadContainers();
    const all = (await engine.list(signal, since)) ?? [];
    // Reading the project's files takes time, and only another project could make it matter.
    if (!all.some(({ compose }) => compose)) return { all };
    const stack = findStack(connection, host);
    const claims = stack ? [{ stack, isNamed: true }] : ((await host.listClaims?.(connection, address.port)) ?? []);
    if (!claims.length) return { all };
    const target = await locateClaimedPort(
      address,
      claims,
      all,
      connection.profile.name,
      engine.maker,
      this.reachedProject,
    );
    return { all, target, isVacant: !target };
  }

  noteReached(wanted: HostPort, target?: ContainerTarget): void {
    if (!target) {
      this.moved.delete(formatHostPort(wanted));
      return;
    }
    const { container, port, published, usualStack } = target;
    if (usualStack && !findStack(this.connection, this.host)) this.host.noteUsualStack?.(usualStack);
    this.reachedProject ??= container.compose?.project;
    const actual = published ? { host: wanted.host, port: published.port } : { host: container.name, port };
    this.moved.set(formatHostPort(wanted), formatHostPort(actual));
  }
}

/** With the field `compose`, a name is that of a container of that stack. */
export const createStackLocator = (stack: StackName, host: ContainerRouteHost): Locator => ({
  async locate(address, signal, since) {
    const { engine } = await host.loadContainers();
    const all = await engine.list(signal, since);
    const listNames = (one: Container) => engine.listFurtherNames(one, signal);
    if (all) return { all, target: await locateInStack(address, stack, all, listNames, engine.maker) };
    if (address.host.includes(".") || isIpAddress(address.host)) return { all: [] };
    throw (engine.isEnabled ? noEngine : engineTurnedOff)(formatHostPort(address));
  },
});

/** An address that a server in a container announces may be that of a neighbor. */
export class AnnouncedLocator implements Locator {
  /** When a local address was last dialed. */
  provesSince?: number;
  /** The local addresses that were dialed, whose containers may have announced the others. */
  private readonly seeds = new Map<string, HostPort>();

  constructor(private readonly host: ContainerRouteHost) {}

  get hasSeeds(): boolean {
    return this.seeds.size > 0;
  }

  addSeed({ host, port }: HostPort): void {
    this.seeds.set(formatHostPort({ host, port }), { host, port });
    this.provesSince = performance.now();
  }

  /** Such an address has worked without the engine before, so an engine that fails leaves time for that. */
  async locate(address: HostPort, signal: AbortSignal, since?: number): Promise<Location> {
    const { engine } = await this.host.loadContainers();
    const orEmpty = <T>(request: (inner: AbortSignal) => Promise<readonly T[] | undefined>) =>
      withDeadline(ENGINE, this.host.timeout() / 4, signal, request).then(
        (list) => list ?? [],
        () => [],
      );
    const all = await orEmpty((inner) => engine.list(inner, since));
    const anchors = [...this.seeds.values()]
      .flatMap((seed) => listHolders(all, seed))
      .map(({ container }) => container);
    const furtherNames = (one: Container) => orEmpty((inner) => engine.listFurtherNames(one, inner));
    return { all, target: await locateBeside(address, anchors, all, furtherNames) };
  }
}
