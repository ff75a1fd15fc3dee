// Hadoop's clients take their user from a variable, so it is seldom in the file that has the NameNode's address.
import type { FoundConnection } from "../../core/contract/found-connection";
import { withDetails } from "./build-connection";
import type { Properties } from "./context";

/** Hadoop itself reads the first. `HDFS_NAMENODE_USER` and `HADOOP_PROXY_USER` do not name the client's login. */
const NAMES = ["HADOOP", "HDFS", "WEBHDFS"].flatMap((prefix) =>
  ["USER_NAME", "USERNAME", "USER"].map((ending) => `${prefix}_${ending}`),
);

/** The variables of a container that can name the user. */
export const pickUserVariables = (
  all: Readonly<Record<string, unknown>>,
  expand: (value: unknown) => string,
): Properties => new Map(NAMES.map((name) => [name, expand(all[name])]));

/** With Kerberos or a token, the login decides who the user is. */
const lacksUser = ({ system, values, secrets }: FoundConnection): boolean =>
  system === "hdfs" && !values.user && !values.auth && !secrets.token;

/** @param sources The variables of several programs. If they name different users, none is taken. */
export function withHdfsUser(found: FoundConnection, ...sources: readonly Properties[]): FoundConnection {
  if (!lacksUser(found)) return found;
  const [user, other] = new Set(
    sources.flatMap((variables) => NAMES.map((name) => variables.get(name)).find(Boolean) ?? []),
  );
  // A variable of the user's, as in `$USER`, would keep the server out of the sidebar's offer.
  return withDetails(found, other || user?.includes("$") ? { ignored: NAMES.slice(0, 1) } : { values: { user } });
}
