import type { Finding, HealthSample, MissingHealth, QuorumMember } from "../../../core/contract/health";
import { formatReason, isFailure } from "../../../core/failure";
import { joinSentences, type Text, text } from "../../../core/text";
import { majoritySize, parseHost } from "../../kit/health";
import {
  isUnauthorized,
  majorityFindings,
  majorityLagFinding,
  missingCommand,
  missingDetails,
  noPrimaryFinding,
  serverFindings,
} from "./findings";
import { buildMembers, MAX_LAG_MS, type SetMember } from "./members";
import type { SetReading } from "./reading";
import {
  configuredRequirements,
  countedWrites,
  electableRequirement,
  type SetRequirements,
  writesTo,
} from "./requirements";
import { findWriteConcern } from "./write-concern";

export const PROTOCOL = "Replica set";

const NO_REQUIREMENTS: SetRequirements = { elections: [] };

export const memberName = (id: string): Text => text("member {0}", id);

export function replicaSetSample(reading: SetReading): HealthSample {
  const { takenAt, status, reporter } = reading;
  const { setName, me = reporter.address } = reporter.hello;
  const members = buildMembers(reading);
  const leader = members.find(({ state }) => state === "primary");
  const up = members.filter((member) => member.status === "up");
  const { elections, majorityWrites } = leader ? buildRequirements(reading, members) : NO_REQUIREMENTS;
  const w = findWriteConcern(reading, members);
  const needsMajority = w === "majority";
  const isComplete = isConfigured(reading, members);
  const counted = !needsMajority && w > 1 && leader && isComplete ? countedWrites(setName, members, w) : undefined;
  const writes = needsMajority ? majorityWrites : counted;
  return {
    takenAt,
    nodes: members.map(({ id, status, why }) => ({ id, host: parseHost(id), name: memberName(id), status, why })),
    quorums: [
      {
        name: setName,
        protocol: PROTOCOL,
        leader: leader?.id,
        term: isFailure(status) ? leader && reporter.hello.term : status.term,
        members: members.map(quorumMember),
      },
    ],
    requirements: writes ? [writes, ...elections] : elections,
    findings: [
      ...(leader ? unreachablePrimary(reading, leader) : [noPrimaryFinding(setName, up.length, members.length)]),
      ...(majorityWrites ? majorityFindings(setName, majorityWrites, needsMajority) : []),
      ...(isComplete ? [] : majorityLag(reading, needsMajority)),
      ...serverFindings(reading, memberName(me)),
    ],
    balance: [],
    missing: [...missingParts(reading, members), ...missingDetails(reading)],
  };
}

function quorumMember({ id, state, isArbiter, lagMs, isBehind, config }: SetMember): QuorumMember {
  const special = config?.delayMs ? "delayed" : config?.isHidden ? "hidden" : undefined;
  return {
    id,
    role: (state === "secondary" && special) || (state ?? (isArbiter ? "arbiter" : "member")),
    lag: lagMs === undefined ? undefined : { value: BigInt(Math.round(lagMs)), unit: "ms" },
    isBehind,
  };
}

/** Status and configuration are two responses, between which the members may have changed. */
const isConfigured = ({ status, config }: SetReading, members: readonly SetMember[]): boolean =>
  !isFailure(status) && !isFailure(config) && config.length === members.length && members.every((one) => one.config);

function buildRequirements(reading: SetReading, members: readonly SetMember[]): SetRequirements {
  const { status, config, reporter } = reading;
  const { setName, hosts } = reporter.hello;
  if (!isFailure(status) && isConfigured(reading, members))
    return configuredRequirements(setName, members, status.voters);
  // A service that lacks these commands may have any number of servers behind the one host that it announces.
  if ([status, config].some((part) => isFailure(part) && !isUnauthorized(part))) return NO_REQUIREMENTS;
  const electable = members.filter(({ id, state }) => hosts.includes(id) || state === "primary");
  return { elections: [electableRequirement(writesTo(setName), electable)] };
}

/** It has no impact on the state, since the other members see the primary. */
function unreachablePrimary({ reporter, contacts }: SetReading, { id }: SetMember): readonly Finding[] {
  const contact = contacts.find(({ address }) => address === id.toLowerCase())?.hello;
  if (reporter.hello.me === id || !isFailure(contact)) return [];
  const found = text("The primary {0} is unreachable from here, so writes from this machine may fail.", id);
  const fix = text("Check the network, or map its address with “hostMap” in the connection.");
  return [{ rule: "node-unreachable", severity: "info", text: joinSentences(found, formatReason(contact)), fix }];
}

/** Shows without any privilege that too few members acknowledge writes. */
function majorityLag({ reporter: { hello } }: SetReading, isNeeded: boolean): readonly Finding[] {
  const { role, setName, lastWrite, majorityWrite } = hello;
  if (role !== "primary" || lastWrite === undefined || majorityWrite === undefined) return [];
  return lastWrite - majorityWrite > MAX_LAG_MS
    ? [majorityLagFinding(setName, lastWrite - majorityWrite, isNeeded)]
    : [];
}

function missingParts(reading: SetReading, members: readonly SetMember[]): readonly MissingHealth[] {
  const { status, config } = reading;
  if (isConfigured(reading, members)) return [];
  // Without arbiters, the majority that keeps a primary in office also has the data.
  const withData = members.filter(({ isArbiter }) => !isArbiter);
  const current = withData.filter((member) => member.status === "up" && !member.isBehind);
  const mayLackMajority =
    withData.length < members.length && current.length < Math.min(majoritySize(members.length), withData.length);
  const hides = mayLackMajority ? "state" : "tolerance";
  const votes = text("The votes of the members");
  const missing = [
    ...(isFailure(status) ? [missingCommand(text("The state of the members"), "replSetGetStatus", status, hides)] : []),
    ...(isFailure(config) ? [missingCommand(votes, "replSetGetConfig", config, hides)] : []),
  ];
  return missing.length ? missing : [{ what: votes, why: text("The configuration is changing."), hides }];
}
