// A server sees a client on its own network at the container's address. Addresses are reused, so each match is for one
// moment, and the engine no longer knows the address of a run that ended before it was listed.
import {
  type ContainerRun,
  type Program,
  type ProgramMatch,
  type RunNetwork,
  TOLERANCE_MS,
} from "../../core/contract/programs";
import { DEFAULT_SESSION_MS } from "../../core/frameworks/kafka-clients";
import type { Join, JoinMatch } from "./match-joins";
import { matchPort, normalizeHost, parseEndpoint } from "./match-ports";

/** A program that is a container. */
export type Contained = Program & { readonly container: ContainerRun };

/** A sample may first show a client this long after its container has exited. */
const MAX_SIGHTING_DELAY_MS = 10_000;
/** A broker's times are corrected only if its clock is more than five seconds off, and the engine's within one. */
const MAX_CLOCK_ERROR_MS = 6_000;
/** The time that the rebalance after the end of a session may take. */
const MAX_REBALANCE_MS = 30_000;
/** A shorter host name, such as `app`, may be part of a client's name by chance. Docker's default has 12 characters. */
const MIN_HOSTNAME_LENGTH = 6;

export const selectContained = (programs: readonly Program[]): readonly Contained[] =>
  programs.filter((program): program is Contained => program.container !== undefined);

const isUpAt = ({ from, to = Infinity }: ContainerRun, at: number): boolean => from <= at && at <= to;

const hasAddress = ({ networks }: ContainerRun, host: string): boolean =>
  host !== "" && networks.some(({ address, otherAddress }) => host === address || host === otherAddress);

/** Finds the container that had a host's address at a time. */
export function matchHost(host: string, at: number, programs: readonly Program[]): Contained | undefined {
  const owners = selectContained(programs).filter(({ container }) => hasAddress(container, normalizeHost(host)));
  const isNear = ({ container: { from, to = Infinity } }: Contained) =>
    from - MAX_CLOCK_ERROR_MS <= at && at <= to + MAX_SIGHTING_DELAY_MS;
  return owners.findLast(({ container }) => isUpAt(container, at)) ?? owners.findLast(isNear);
}

/** Works like `matchHost` for `host:port`. */
export const matchAddress = (address: string, at: number, programs: readonly Program[]): Contained | undefined =>
  matchHost(parseEndpoint(address)?.host ?? "", at, programs);

/** Finds the container or the process of this machine that had a client's `host:port` at a time. */
export function matchClient(address: string, at: number, programs: readonly Program[]): ProgramMatch | undefined {
  const program = matchAddress(address, at, programs);
  return program ? { program, isProbable: false } : matchPort(address, programs);
}

/**
 * Finds the latest run of the only container whose host name is part of a client's name, as in `celery@3f2a9c1d77e0`.
 * @param at If it is given, the run must have started by then.
 */
export function matchName(name: string, programs: readonly Program[], at = Infinity): Contained | undefined {
  const named = selectContained(programs).filter(({ container }) => containsHostname(name, container));
  if (new Set(named.map(({ container }) => container.id)).size !== 1) return undefined;
  return named.findLast(({ container }) => container.from <= at + TOLERANCE_MS);
}

function containsHostname(name: string, { id, hostname = id.slice(0, 12) }: ContainerRun): boolean {
  const start = hostname.length < MIN_HOSTNAME_LENGTH ? -1 : name.indexOf(hostname);
  return start >= 0 && !/[\da-z]/i.test(`${name[start - 1] ?? ""}${name[start + hostname.length] ?? ""}`);
}

/**
 * Matches a member whose host is on the server's network. Its `program` is certain.
 * @returns undefined if the member is not in a container, as far as is known.
 */
export function matchMember(join: Join, programs: readonly Contained[], now: number): JoinMatch | undefined {
  const host = normalizeHost(join.host);
  const listed = matchHost(host, join.seenAt, programs);
  if (listed && isUpAt(listed.container, join.seenAt)) return { candidates: [listed], program: listed };
  const networks = programs.flatMap(({ isServer, container }) => (isServer ? container.networks : []));
  if (!listed && !networks.some((network) => isClientAddress(host, network))) return undefined;
  const unlisted = programs.filter(({ container }) => !container.networks.length && isUpAt(container, join.seenAt));
  const candidates = unlisted.filter(({ container }) => mayHaveEndedWith(container, join, now));
  const [only, other] = unlisted;
  const program =
    candidates.find((one) => hasKeptAddress(one.container, host, candidates, programs)) ??
    listed ??
    (only && !other ? candidates[0] : undefined);
  return { candidates: program ? [program] : candidates, program };
}

const toNumber = (address: string): number => address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);

/** The clients of a published port come from the gateway. */
function isClientAddress(host: string, { address, prefixLength, gateway }: RunNetwork): boolean {
  const size = 2 ** (32 - prefixLength);
  return host !== gateway && Math.floor(toNumber(host) / size) === Math.floor(toNumber(address) / size);
}

/** A member outlives its container only until its session ends. */
function mayHaveEndedWith(
  { to = Infinity }: ContainerRun,
  { leftAt, sessionMs = DEFAULT_SESSION_MS }: Join,
  now: number,
): boolean {
  return (leftAt ?? now) <= to + sessionMs + MAX_REBALANCE_MS;
}

/** Whether a later run of the container has the address, and cannot have taken it over from another candidate. */
function hasKeptAddress(
  run: ContainerRun,
  host: string,
  candidates: readonly Contained[],
  programs: readonly Contained[],
): boolean {
  const listRuns = (id: string) => programs.flatMap(({ container }) => (container.id === id ? container : []));
  const later = listRuns(run.id).filter(({ from }) => from > run.from);
  const first = later.findIndex(({ networks }) => networks.length > 0);
  const listed = later[first];
  if (!listed || !hasAddress(listed, host)) return false;
  const others = candidates.filter(({ container }) => container !== run).map(({ container }) => listRuns(container.id));
  return later.slice(0, first + 1).every(({ from }) => others.every((runs) => runs.some((one) => isUpAt(one, from))));
}
