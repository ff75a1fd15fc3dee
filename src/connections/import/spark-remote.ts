// PySpark takes its server from SPARK_REMOTE. That Spark is offered with the HDFS of the same project.
import type { FoundConnection } from "../../core/contract/found-connection";
import { splitSparkToken } from "../../core/frameworks/spark-names";
import { text } from "../../core/text";
import { withDetails } from "./build-connection";
import type { Properties } from "./context";

/** The variable may also be `local[*]`, or have a placeholder. Neither must keep the HDFS from being imported. */
const SPARK_URL = /^sc:\/\/([\w.-]+(?::\d{1,5})?)\/?(?:;[\w.-]+=[^;\s$]*)*;?$/;

export function withSparkRemote(found: FoundConnection, variables: Properties): FoundConnection {
  const [remote, server] = SPARK_URL.exec(variables.get("SPARK_REMOTE") ?? "") ?? [];
  if (!remote || !server || found.system !== "hdfs" || found.values.spark) return found;
  const { url, token } = splitSparkToken(remote);
  const notes = [text("“Run on Spark” uses {0}.", server)];
  return withDetails(found, { values: { spark: url }, secrets: { sparkToken: token }, notes });
}
