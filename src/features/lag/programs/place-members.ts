// Finds the container of each member before a group is judged, so that every sentence has the container's name.
import { shown } from "../../../core/bytes";
import type { GroupSample } from "../../../core/contract/lag";
import type { ContainerRun } from "../../../core/contract/programs";
import { type Contained, matchHost, matchMember } from "../../programs/match-containers";
import type { JoinMatch } from "../../programs/match-joins";
import type { KnownRoster } from "../activity/activity-log";
import { listStays, type Stay } from "../activity/stays";
import type { Placement } from "./container-facts";
import { listConsumers, matchConsumer } from "./container-stays";
import { toJoin } from "./own-stays";

type MatchedStay = Stay & JoinMatch;

interface Placed extends Stay {
  readonly run: ContainerRun;
}

export function placeMembers(
  sample: GroupSample,
  rosters: readonly KnownRoster[],
  programs: readonly Contained[],
  now: number,
): Placement {
  if (sample.kind !== "group") return placeConsumers(sample, programs, now);
  const stays = listStays(rosters, sample).map(
    (stay): MatchedStay => ({
      ...stay,
      candidates: [],
      ...matchMember(toJoin(stay, rosters[0]?.at ?? 0), programs, now),
    }),
  );
  const staying = new Map(stays.map((stay) => [stay.id, stay]));
  // A member that is not known one by one, or joins right now, has no stay.
  const present = (sample.members ?? []).map(
    ({ id, host }) => staying.get(id) ?? { id, program: matchHost(host, now, programs) },
  );
  const listPlaced = (all: readonly (Stay & Pick<JoinMatch, "program">)[]): readonly Placed[] =>
    all.flatMap((stay) => (stay.program?.container ? { ...stay, run: stay.program.container } : []));
  return {
    members: new Map(listPlaced(present).map(({ id, run }) => [id, run])),
    names: nameMembers(listPlaced([...new Set([...staying.values(), ...present])])),
    clients: mapClientsToServices(stays),
  };
}

/** Commands such as XCLAIM take the consumer's own name, so that stays. */
function placeConsumers(sample: GroupSample, programs: readonly Contained[], now: number): Placement {
  const placed = listConsumers(sample).flatMap((consumer) => {
    const { container: run } = matchConsumer(consumer, programs, now) ?? {};
    return run ? { ...consumer, run } : [];
  });
  return {
    members: new Map(placed.map(({ id, run }) => [id, run])),
    names: new Map(placed.map(({ id, name, run }) => [id, run.name === name ? name : `${run.name} (${name})`])),
    clients: new Map(),
  };
}

/** Members that share a container at the same time are told apart by the ends of their IDs. */
function nameMembers(placed: readonly Placed[]): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  for (const [{ name }, own] of Map.groupBy(placed, ({ run }) => run))
    for (const one of own) {
      const hasTwin = own.some((other) => other !== one && overlap(one, other));
      names.set(one.id, hasTwin ? `${name}#${shown(one.id.slice(-4))}` : name);
    }
  return names;
}

const overlap = (one: Stay, other: Stay): boolean =>
  (one.joinedAt ?? 0) < (other.leftAt ?? Infinity) && (other.joinedAt ?? 0) < (one.leftAt ?? Infinity);

function mapClientsToServices(stays: readonly MatchedStay[]): ReadonlyMap<string, string> {
  const services = new Map<string, string>();
  for (const [client, own] of Map.groupBy(stays, ({ member }) => member?.client)) {
    const [service, ...others] = new Set(own.map((stay) => findService(stay)?.name));
    if (client && service && !others.length) services.set(client, service);
  }
  return services;
}

/** The replicas of a service may be known to have had a member, although it is unknown which one. */
export function findService({ candidates }: JoinMatch): ContainerRun["service"] | undefined {
  const [first, ...others] = candidates.map(({ container }) => container?.service);
  return others.every((service) => service?.key === first?.key) ? first : undefined;
}
