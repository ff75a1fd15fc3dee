import type { SessionPool } from "../../connections/session-pool";
import type { Address } from "../../core/address";
import { Failure, hasCode, isFailure } from "../../core/failure";
import { advise, text } from "../../core/text";
import { healthAfter } from "../../features/health/failed";
import { HealthMonitor } from "../../features/health/monitor";
import type { Health, HealthSnapshot } from "../../features/health/snapshot";
import type { Consent } from "../consent";
import { FeatureService } from "./feature-service";

/** The health of each connection. */
export class HealthService extends FeatureService<"health", HealthSnapshot, HealthMonitor> {
  constructor(pool: SessionPool, consent: Consent, report: (error: unknown) => void) {
    super({
      feature: "health",
      pool,
      monitor: ({ run, ...parts }, connection) =>
        new HealthMonitor({
          ...parts,
          connection,
          async sample(signal) {
            const known = pool.connection(connection);
            // The pool would ask for consent at every poll.
            if (known && !consent.isAllowed(known)) throw withoutConsent();
            return run(signal, (source, inner) => source.sample(inner));
          },
        }),
      unsupported: (name) => text("{0} does not report its health.", name),
      report,
    });
  }

  /**
   * Reads a new verdict. A cluster that cannot be read is "unknown". The call rejects only if the connection does not
   * exist or is not allowed, or if it is canceled.
   */
  async readOnce(address: Address, signal: AbortSignal): Promise<Health> {
    await this.parts.pool.access(address);
    try {
      return await this.monitor(address).once(signal);
    } catch (error) {
      if (!isFailure(error) || hasCode(error, "cancelled")) throw error;
      return healthAfter(error, Date.now());
    }
  }
}

const withoutConsent = (): Failure =>
  new Failure({
    code: "forbidden",
    what: text("You have not allowed this connection."),
    fix: advise(text("Use “Test Connection” to be asked again."), {
      outside: "Check the login of the connection, then try again.",
    }),
  });
