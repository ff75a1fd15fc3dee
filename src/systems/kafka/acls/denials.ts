import { type Address, findCommonPlace } from "../../../core/address";
import type { EditPlan, EditSource } from "../../../core/contract/edit";
import type { GroupSample, LagSource } from "../../../core/contract/lag";
import { Failure, type FailureLink, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { ErrorCode, ResponseError } from "../client/protocol/errors";
import { parseLagTarget } from "../target";
import { toAclAddress } from "./target";

export const linkToAcls = (place: Address, ...names: readonly string[]): FailureLink => ({
  title: text("Show ACLs"),
  address: toAclAddress(place, ...names),
});

/**
 * Links a broker's denial to the ACLs of the topic or group at `place` if that was denied, and otherwise to all.
 * Other errors stay as they are, including the denials of a schema registry.
 */
function linkDenial<T>(error: T, place: Address | undefined): T | Failure {
  if (!place || !isFailure(error) || error.code !== "denied") return error;
  let { cause } = error;
  while (isFailure(cause)) cause = cause.cause;
  if (!(cause instanceof ResponseError)) return error;
  return new Failure({ ...error, link: linkToAcls(place, ...findDenied(cause.errorCode, place)), cause });
}

function findDenied(errorCode: number, place: Address): readonly string[] {
  const { topic, group } = parseLagTarget(place);
  if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED && topic !== undefined) return ["topics", topic];
  return errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED && group !== undefined ? ["groups", group] : [];
}

export const withDenialLink = <T>(place: Address | undefined, call: Promise<T>): Promise<T> =>
  call.catch((error: unknown) => {
    throw linkDenial(error, place);
  });

export function linkEditDenials(edits: EditSource): EditSource {
  const { import: planImport } = edits;
  return {
    ...edits,
    form: (id, targets, signal) => withDenialLink(findPlace(targets), edits.form(id, targets, signal)),
    plan: (id, targets, ...request) => linkPlan(findPlace(targets), edits.plan(id, targets, ...request)),
    import: planImport && ((target, ...request) => linkPlan(target, planImport(target, ...request))),
  };
}

const findPlace = (targets: readonly Address[]): Address | undefined =>
  targets.reduce<Address | undefined>((common, target) => common && findCommonPlace(common, target), targets[0]);

async function linkPlan(place: Address | undefined, planning: Promise<EditPlan>): Promise<EditPlan> {
  const plan = await withDenialLink(place, planning);
  return {
    ...plan,
    async apply(...call) {
      const outcome = await withDenialLink(place, plan.apply(...call));
      return { ...outcome, failed: outcome.failed.map((failure) => linkDenial(failure, place)) };
    },
  };
}

export function linkLagDenials(lag: LagSource): LagSource {
  const linkGroup = (group: GroupSample): GroupSample => {
    const denied = isDenied(group) ? group : group.partitions.find(isDenied);
    if (!denied) return group;
    const names = "topic" in denied ? ["topics", denied.topic] : ["groups", group.id];
    return { ...group, link: linkToAcls(lag.groupAddress(group.id), ...names) };
  };
  return {
    ...lag,
    async sample(request, signal) {
      const sample = await lag.sample(request, signal);
      return { ...sample, groups: sample.groups.map(linkGroup) };
    },
  };
}

const isDenied = ({ problem }: Pick<GroupSample, "problem">): boolean => problem?.kind === "denied";
