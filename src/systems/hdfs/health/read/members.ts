import { type Failure, isFailure } from "../../../../core/failure";
import type { HostPort } from "../../../kit/fields";
import type { Endpoint } from "../../client/endpoint";
import type { Member, NameNodeReport } from "../readings";

/** The result for one URL of the profile. */
export interface EndpointReading {
  readonly endpoint: Endpoint;
  readonly report: NameNodeReport | Failure;
  /** its name in the cluster's settings, also from an earlier sample */
  readonly name?: string;
}

/** One NameNode, as the profile, the cluster's settings or both know it. */
export type Match =
  | { readonly reading: EndpointReading; readonly member?: Member }
  | { readonly reading?: undefined; readonly member: Member };

/** Counts each NameNode once, although the profile may reach it by another address than the cluster does, or by two. */
export function matchMembers(
  readings: readonly EndpointReading[],
  members: readonly Member[],
  leadsTo: (endpoint: Endpoint, announced: HostPort) => boolean,
): { readonly matches: readonly Match[]; readonly strays: readonly EndpointReading[] } {
  const free = new Set(members);
  const found = new Map<EndpointReading, Member | undefined>();
  const take = (reading: EndpointReading, isIt: (member: Member) => boolean) => {
    const member = found.has(reading) ? undefined : [...free].find(isIt);
    if (member && free.delete(member)) found.set(reading, member);
  };
  const distinct = readings.filter((one, index) => !readings.slice(0, index).some((other) => isSame(one, other)));
  const responding = distinct.filter(({ report }) => !isFailure(report));
  const failing = distinct.filter(({ report }) => isFailure(report));
  for (const group of [responding, failing]) {
    for (const reading of group) take(reading, ({ name }) => name === reading.name);
    for (const reading of group) take(reading, ({ web }) => leadsTo(reading.endpoint, web));
  }
  // What remains, such as a forwarded port whose NameNode has never responded, must be one of the others.
  for (const reading of [...responding, ...failing]) take(reading, () => true);
  const isStray = (one: EndpointReading) => members.length > 0 && isFailure(one.report) && !found.has(one);
  return {
    matches: [
      ...distinct.filter((one) => !isStray(one)).map((reading) => ({ reading, member: found.get(reading) })),
      ...[...free].map((member) => ({ member })),
    ],
    strays: distinct.filter(isStray),
  };
}

function isSame(one: EndpointReading, other: EndpointReading): boolean {
  if (one.endpoint.host === other.endpoint.host && one.endpoint.port === other.endpoint.port) return true;
  if (isFailure(one.report) || isFailure(other.report)) return false;
  return one.report.rpcAddress !== undefined && one.report.rpcAddress === other.report.rpcAddress;
}
