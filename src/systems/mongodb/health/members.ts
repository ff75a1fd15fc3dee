import type { NodeSample } from "../../../core/contract/health";
import { formatReason, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { serverWords } from "../../kit/network-failure";
import type { SetReading } from "./reading";
import { announcedBy, type Hello, type MemberConfig, type SetStatus } from "./responses";

/**
 * An idle primary writes every 10 s and heartbeats are 2 s apart, so a healthy secondary can seem 12 s behind. This leaves
 * a margin.
 */
export const MAX_LAG_MS = 30_000;

export interface SetMember extends Pick<NodeSample, "id" | "status" | "why"> {
  /** as in MongoDB's manual, in lower case; absent unless it is up */
  readonly state?: string;
  readonly isArbiter: boolean;
  /** without its configured delay */
  readonly lagMs?: number;
  /** it is up and should have the data, but is no secondary or too far behind */
  readonly isBehind: boolean;
  readonly config?: MemberConfig;
}

type Observed = Pick<SetMember, "id" | "status" | "why" | "state"> & { readonly lastWrite?: number };

export function buildMembers(reading: SetReading): readonly SetMember[] {
  const { status, config, reporter } = reading;
  const observed = isFailure(status) ? fromHellos(reading) : fromStatus(status, reporter.hello);
  const newest = observed.find(({ state }) => state === "primary")?.lastWrite;
  return observed.map(({ lastWrite, ...member }) => {
    const own = isFailure(config) ? undefined : config.find(({ id }) => id === member.id);
    const isArbiter = own?.isArbiter ?? (member.state === "arbiter" || reporter.hello.arbiters.includes(member.id));
    // `hello` lists no delayed member. Without the configuration, the delay of an unlisted one is unknown.
    const delayMs = own?.delayMs ?? (announcedBy(reporter.hello).includes(member.id) ? 0 : undefined);
    const isFollowing = member.status === "up" && !isArbiter && member.state !== "primary";
    const lagMs =
      isFollowing && newest !== undefined && lastWrite !== undefined && delayMs !== undefined
        ? Math.max(0, newest - lastWrite - delayMs)
        : undefined;
    const isBehind = isFollowing && (member.state !== "secondary" || (lagMs ?? 0) > MAX_LAG_MS);
    return { ...member, isArbiter, lagMs, isBehind, config: own };
  });
}

function fromStatus({ members }: SetStatus, { me }: Hello): readonly Observed[] {
  // A member goes on listing a deposed primary until its next heartbeat.
  const isLeading = members.some(({ id, state }) => id === me && state === "primary");
  return members.map(({ id, state, lastWrite, heartbeatError }) => {
    const why = heartbeatError ? text("Its last heartbeat failed: {0}", serverWords(heartbeatError)) : undefined;
    if (state === "down" || state === "unknown") return { id, status: state, why };
    return { id, status: "up", state: state === "primary" && isLeading && id !== me ? "secondary" : state, lastWrite };
  });
}

/** Each member speaks for itself, and the reporter also for the primary that it follows. */
function fromHellos({ reporter, contacts }: SetReading): readonly Observed[] {
  const { me, primary } = reporter.hello;
  const ids = new Set([...announcedBy(reporter.hello), ...(me ? [me] : [])]);
  return [...ids].map((id) => {
    const own =
      contacts.find(({ hello }) => !isFailure(hello) && hello.me === id)?.hello ??
      contacts.find(({ address }) => address === id.toLowerCase())?.hello;
    if (own && !isFailure(own)) {
      const state = own.role === "primary" && id !== primary ? "secondary" : own.role;
      return { id, status: "up", state, lastWrite: own.lastWrite };
    }
    if (id === primary) return { id, status: "up", state: "primary" };
    return own ? { id, status: "unreachable", why: formatReason(own) } : { id, status: "unknown" };
  });
}
