import type { Address } from "../../../../core/address";
import type { Joins, JoinsMark, LagRequest, LagSample, NextRecord, Position } from "../../../../core/contract/lag";
import type { LogPage, LogRange, TopicList } from "../../../../core/contract/log-changes";
import { pause } from "../../../../core/deadline";
import { isFailure, orFailure } from "../../../../core/failure";
import type { ChangesHost } from "../../host";

export const ALL_GROUPS: LagRequest = { describe: new Set() };

/** What the checks of Kafka groups need of a place, and of the clock. */
export interface GroupReader {
  sample(request: LagRequest): Promise<LagSample>;
  nextRecord(position: Position): Promise<Pick<NextRecord, "offset"> | undefined>;
  markJoins(): Promise<JoinsMark | undefined>;
  readJoins(groups: readonly string[], since: JoinsMark): Promise<Joins | undefined>;
  listTopics(): Promise<TopicList>;
  /** Undefined after a failure. */
  read(range: LogRange): Promise<LogPage | undefined>;
  now(): number;
  sleep(ms: number): Promise<void>;
}

export function createGroupReader(host: ChangesHost, address: Address, signal: AbortSignal): GroupReader {
  return {
    sample: (request) => host.withLag(address, signal, (source, inner) => source.sample(request, inner)),
    nextRecord: (position) =>
      host.withLag(address, signal, async ({ partitions }, inner) => partitions?.nextRecord(position, inner)),
    markJoins: () => host.withLag(address, signal, async ({ partitions }, inner) => partitions?.markJoins(inner)),
    readJoins: (groups, since) =>
      host.withLag(address, signal, async ({ partitions }, inner) => partitions?.readJoins(groups, since, inner)),
    listTopics: () =>
      host.withChanges(address, signal, async (log, inner) =>
        log.kind === "log" ? log.listTopics(address, true, inner) : { topics: [], otherTopics: [] },
      ),
    async read(range) {
      const page = await host
        .withChanges(address, signal, async (log, inner) => (log.kind === "log" ? log.read(range, inner) : undefined))
        .catch(orFailure(signal));
      return isFailure(page) ? undefined : page;
    },
    now: () => performance.now(),
    sleep: (ms) => pause(ms, signal),
  };
}
