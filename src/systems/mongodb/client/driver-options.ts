import type { MongoClientOptions } from "mongodb";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { formatHostPort, type HostPort } from "../../kit/fields";
import type { Location } from "./location";

export interface Login {
  readonly user?: string;
  /** the database in which the user was created */
  readonly authSource?: string;
}

export type Credentials = Pick<MongoClientOptions, "auth" | "authMechanism" | "authSource">;

/** The driver's others (AWS, OIDC, Kerberos) can log in with the identity of the machine. */
const PASSWORD_MECHANISMS = ["DEFAULT", "SCRAM-SHA-256", "SCRAM-SHA-1", "PLAIN"] as const;

/** All that the driver learns from the options of the URL. Undefined if the connection has no login. */
export function buildCredentials({ options, db = "admin" }: Location, login: Login): Credentials | undefined {
  const mechanism = options.get("authmechanism") ?? "DEFAULT";
  if (mechanism === "MONGODB-X509") return { authMechanism: mechanism };
  if (login.user === undefined) return undefined;
  const authMechanism = PASSWORD_MECHANISMS.find((known) => known === mechanism);
  if (!authMechanism) {
    throw new Failure({
      code: "unsupported",
      what: text(
        "The authentication mechanism {0} is not supported: use SCRAM-SHA-256, SCRAM-SHA-1, PLAIN or MONGODB-X509.",
        mechanism,
      ),
    });
  }
  return {
    // The password is fetched for each socket.
    auth: { username: login.user, password: "" },
    authMechanism,
    authSource: mechanism === "PLAIN" ? "$external" : (login.authSource ?? options.get("authsource") ?? db),
  };
}

/**
 * A URL without options, which only names the server in messages of the driver.
 * Unusual host names stay out of it: the driver cannot parse an IPv6 zone or a non-ASCII name, and
 * a name from DNS or from another server must not be able to add options.
 */
export const driverUrl = (server: HostPort): string =>
  `mongodb://${/^([\w.-]+|[\da-f:.]+)$/.test(server.host) ? formatHostPort(server) : `host.invalid:${server.port}`}`;

export const FIXED_OPTIONS = {
  appName: "Cluster Observer",
  directConnection: true,
  retryReads: false,
  retryWrites: false,
  // Monitoring cannot be turned off, only postponed.
  serverMonitoringMode: "poll",
  heartbeatFrequencyMS: 86_400_000,
  // The signal of each call carries its deadline.
  connectTimeoutMS: 0,
  serverSelectionTimeoutMS: 0,
  // Overrides the MONGODB_LOG_* environment variables.
  mongodbLogComponentSeverities: {
    default: "off",
    client: "off",
    command: "off",
    connection: "off",
    serverSelection: "off",
    topology: "off",
  },
} as const satisfies MongoClientOptions;
