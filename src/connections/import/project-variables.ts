import type { FoundConnection } from "../../core/contract/found-connection";
import type { ImportContext } from "./context";
import { loadDevelopmentVariables } from "./env-layers";
import { withHdfsUser } from "./hdfs-user";
import { CLIENT_VARIANTS, type Origin } from "./origin";
import { withSparkRemote } from "./spark-remote";

/** Gives an HDFS of development the user and the Spark server that the application's .env files name. */
export async function withProjectVariables(
  found: FoundConnection,
  origin: Origin,
  context: ImportContext,
): Promise<FoundConnection> {
  const { container, file, purpose, scope, variant } = origin;
  const isOwn = container || file.endsWith(".xml") || CLIENT_VARIANTS.includes(variant);
  if (!context.root || found.system !== "hdfs" || purpose !== "development" || !isOwn) return found;
  let result = found;
  for (const folder of new Set([scope, context.root])) {
    const variables = await loadDevelopmentVariables(folder, context);
    result = withSparkRemote(withHdfsUser(result, variables), variables);
  }
  return result;
}
