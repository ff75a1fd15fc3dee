import type { Address } from "../../../core/address";
import { Failure, type FailureLink, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { ErrorCode, ResponseError } from "../client/protocol/errors";
import { parseLagTarget } from "../tree/target";
import { toAclAddress } from "./target";

export const linkToAcls = (place: Address, ...names: readonly string[]): FailureLink => ({
  title: text("Show ACLs"),
  address: toAclAddress(place, ...names),
});

/**
 * Links a broker's denial to the ACLs of the topic or group at `place` if that was denied, and otherwise to all.
 * Other errors stay as they are, including the denials of a schema registry.
 */
export function linkDenial<T>(error: T, place: Address): T | Failure {
  if (!isFailure(error) || error.code !== "denied") return error;
  let { cause } = error;
  while (isFailure(cause)) cause = cause.cause;
  if (!(cause instanceof ResponseError)) return error;
  return new Failure({ ...error, link: linkToAcls(place, ...findDenied(cause.errorCode, place)), cause });
}

function findDenied(errorCode: number, place: Address): readonly string[] {
  const { topic, group } = parseLagTarget(place);
  if (errorCode === ErrorCode.topicDenied && topic !== undefined) return ["topics", topic];
  return errorCode === ErrorCode.groupDenied && group !== undefined ? ["groups", group] : [];
}

export const withDenialLink = <T>(place: Address, call: Promise<T>): Promise<T> =>
  call.catch((error: unknown) => {
    throw linkDenial(error, place);
  });
