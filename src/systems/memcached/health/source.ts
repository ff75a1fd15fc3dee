import type { Address } from "../../../core/address";
import type { HealthSample, HealthSource } from "../../../core/contract/health";
import type { SessionContext } from "../../../core/contract/system";
import { isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { probe } from "../../kit/health";
import type { Client } from "../client/client";
import { readStats } from "../client/stats";
import { type Counters, evictsNothing } from "./readings";
import { buildHealthSample } from "./sample";

/** An older sample says nothing about what is happening now. */
const MAX_INTERVAL_MS = 5 * 60_000;

export class MemcachedHealth implements HealthSource {
  private last?: Counters;

  constructor(
    private readonly client: Client,
    private readonly top: Address,
    private readonly context: Pick<SessionContext, "timeout">,
  ) {}

  /** One request after the other, so that one connection is enough: the server may have no room for a second. */
  async sample(signal: AbortSignal): Promise<HealthSample> {
    const { client, context, last } = this;
    const readOptional = (about: "settings" | "slabs") =>
      probe(text("Memcached at {0}", client.hostPort), context, signal, (inner) => readStats(client, about, inner));
    const stats = await readStats(client, "", signal);
    const takenAt = Date.now();
    const settings = await readOptional("settings");
    const slabs = !isFailure(settings) && evictsNothing(settings) ? await readOptional("slabs") : undefined;
    const isComparable =
      last && takenAt - last.takenAt <= MAX_INTERVAL_MS && last.stats.get("pid") === stats.get("pid");
    this.last = { takenAt, stats };
    const previous = isComparable ? last : undefined;
    return buildHealthSample({ takenAt, stats, settings, slabs, previous }, client.hostPort, this.top);
  }
}
