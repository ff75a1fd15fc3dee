import type { Failure } from "../../../../core/failure";
import type { Text } from "../../../../core/text";
import type { HostPort } from "../../../kit/fields";
import type { Reading } from "../reading";
import { isFlaggedDown, type SentinelView } from "./view";

/** The response of one Sentinel of the profile. It has either a view, or a failure and its explanation. */
export interface SentinelResponse {
  /** its address in the profile */
  readonly id: string;
  /** of the master; during a failover already that of the promoted replica */
  readonly address?: HostPort;
  readonly view?: SentinelView;
  readonly failure?: Failure;
  readonly why?: Text;
}

export interface SentinelReading {
  /** of the master in the Sentinels' configuration */
  readonly name: string;
  readonly responses: readonly SentinelResponse[];
  /** of the master */
  readonly address: HostPort;
  readonly reading: Reading;
}

/** The Sentinel with the newest configuration, and of several the one that is in contact with most others. */
export function bestResponse(responses: readonly SentinelResponse[]): SentinelResponse | undefined {
  const epoch = ({ view }: SentinelResponse): bigint => view?.master.epoch ?? -1n;
  const contacts = ({ view }: SentinelResponse): number =>
    view?.others.filter((one) => !isFlaggedDown(one)).length ?? 0;
  return responses
    .filter(({ address }) => address)
    .sort((one, other) => Number(epoch(other) - epoch(one)) || contacts(other) - contacts(one))[0];
}

/**
 * The address under which the others know the Sentinel that reports `view`, which is the only one that it does not list.
 * The profile may name it differently, such as `localhost`.
 */
export function announcedId(id: string, view: SentinelView, responses: readonly SentinelResponse[]): string {
  const listed = new Set(view.others.map((other) => other.id));
  const all = responses.flatMap((response) => response.view?.others.map((other) => other.id) ?? []);
  const [only, ...more] = new Set(all.filter((other) => !listed.has(other)));
  if (only !== undefined && !more.length) return only;
  // Through a tunnel, the address in the profile can equal that of another Sentinel.
  return listed.has(id) ? `${id} (local)` : id;
}
