// The stays of stream consumers, job workers and RabbitMQ's consumers. Their servers keep no joins, so each run of a
// consumer's container counts as one stay.
import { shown } from "../../../core/bytes";
import { getOrCreate } from "../../../core/collections/group-by";
import type { GroupSample } from "../../../core/contract/lag";
import { type Contained, matchAddress, matchHost, matchName } from "../../programs/match-containers";
import type { JoinMatch } from "../../programs/match-joins";
import type { Stay } from "../activity/stays";
import type { GroupHistory } from "../history";
import { jobFigures } from "../job-rows";
import type { JudgedGroup } from "../judged";

/** A present consumer of any kind of row. */
export interface Consumer {
  readonly id: string;
  /** Its name as it is shown. */
  readonly name: string;
  readonly host: string;
}

type ContainerStay = Stay & JoinMatch & { readonly stoppedAt?: number };

/** The IDs of the containers that have served each group. A server forgets a worker as soon as it has died. */
const served = new WeakMap<GroupHistory, Set<string>>();

export function listConsumers(sample: GroupSample): readonly Consumer[] {
  const workers = jobFigures(sample)?.workers?.map(({ name }) => ({ id: name, name: shown(name), host: "" }));
  return workers ?? (sample.members ?? []).map(({ id, clientId, host }) => ({ id, name: shown(clientId), host }));
}

/** A stream's consumer has only the name that it has chosen. BullMQ's worker is named after its address. */
export const matchConsumer = ({ name, host }: Consumer, programs: readonly Contained[], now: number) =>
  host ? matchHost(host, now, programs) : (matchAddress(name, now, programs) ?? matchName(name, programs));

/** Returns no stays unless a consumer is in a container. */
export function listContainerStays(group: JudgedGroup, programs: readonly Contained[]): readonly ContainerStay[] {
  const matches = listConsumers(group.sample).map((consumer) => ({
    consumer,
    match: matchConsumer(consumer, programs, group.facts.takenAt),
  }));
  const ids = getOrCreate(served, group.history, () => new Set<string>());
  for (const { match } of matches) if (match) ids.add(match.container.id);
  for (const id of ids) if (!programs.some(({ container }) => container.id === id)) ids.delete(id);
  if (!ids.size) return [];
  const others = matches.flatMap(({ consumer, match }) => (match ? [] : { id: consumer.id, candidates: [] }));
  const own = programs.filter(({ container }) => ids.has(container.id));
  return [
    ...others,
    ...own.map((program): ContainerStay => {
      const { id, from: joinedAt, to: leftAt, wasStopped } = program.container;
      return { id, joinedAt, leftAt, program, candidates: [program], stoppedAt: wasStopped ? leftAt : undefined };
    }),
  ];
}
