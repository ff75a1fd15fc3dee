// What differs between the two engines. Each fact was seen on Docker 28.5 and Podman 4.3, and
// test/connections/containers/engine-facts.servers.ts checks those about events. The paths are those in Docker's source, moby/moby.

export type EngineMaker = "Docker" | "Podman";

export interface EngineFacts {
  /** Its command line, which advice names. */
  readonly program: string;
  /** The parameter with which a response has only past events, and then ends. */
  readonly pastEventsEnd: "until" | "stream";
  /** Whether each requested end of a running container has an event. */
  readonly reportsStops: boolean;
  /** Whether each kill for lack of memory has an event, and sets `OOMKilled`. */
  readonly reportsLackOfMemory: boolean;
  /**
   * How a restart by the container's policy shows:
   * - "state": The container is `restarting` during a wait. The event `restart` follows only the user's restarts.
   * - "event": There is no wait. The event `restart` follows the exit, while that of the user's restart precedes it.
   */
  readonly restartSign: "state" | "event";
  /** Whether a network's bridge is named after its ID, as `br-0123456789ab`, or has a number, as `podman1`. */
  readonly bridgeNames: "id" | "number";
  /** A domain in which its DNS also has each container's name. */
  readonly domain?: string;
}

export const ENGINE_FACTS: Readonly<Record<EngineMaker, EngineFacts>> = {
  Docker: {
    program: "docker",
    // The API's `GET /events`. It keeps only 256 events (daemon/events/events.go), and each health check has three.
    pastEventsEnd: "until",
    // `kill` precedes the exit (daemon/kill.go). A stop during the wait has only `stop` (daemon/stop.go).
    reportsStops: true,
    // For any process of the container (daemon/monitor.go). Only the next start clears the flag.
    reportsLackOfMemory: true,
    // daemon/monitor.go
    restartSign: "state",
    // libnetwork/drivers/bridge
    bridgeNames: "id",
  },
  Podman: {
    program: "podman",
    // It returns nothing if `until` has passed.
    pastEventsEnd: "stream",
    // `stop` usually leaves only the exit's event, while `kill` and `restart` have their own.
    reportsStops: false,
    // Neither the event nor the flag appears. A later version's are believed if they do.
    reportsLackOfMemory: false,
    restartSign: "event",
    bridgeNames: "number",
    // Aardvark's
    domain: "dns.podman",
  },
};

/**
 * Docker's wait before a restart begins at 100 ms, and doubles after each run that is shorter than `shortRunMs`
 * (daemon/internal/restartmanager).
 */
export const BACKOFF = { shortRunMs: 10_000, maxMs: 60_000 } as const;
