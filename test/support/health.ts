import { formatAddress } from "../../src/core/address";
import type { HealthSample } from "../../src/core/contract/health";
import type { Session } from "../../src/core/contract/system";
import { judgeHealth } from "../../src/features/health/judge";
import { apiHealth } from "../../src/observer/operations/health";
import { NEVER } from "./session";

/** The verdict on a sample as the extension API returns it, but with uris as strings. */
export const verdictOn = async (sample: HealthSample) => apiHealth(await judgeHealth(sample, NEVER), formatAddress);

export async function healthOf({ health }: Pick<Session, "health">) {
  if (!health) throw new Error("The session has no health source");
  return verdictOn(await health.sample(NEVER));
}
