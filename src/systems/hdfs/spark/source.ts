import type { SparkSource } from "../../../core/contract/spark";
import type { SessionContext, Values } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { advise, text } from "../../../core/text";
import { fieldText } from "../../kit/fields";
import { findSparkAddress, SPARK_EXAMPLE, toSparkServer } from "./address";

/** A NameNode that listens on all addresses may have that in its name, which leads nowhere from another machine. */
const USABLE_NAME = /^(?:hdfs|viewfs):\/\/(?!0\.0\.0\.0)[^/]+/;

/** @param readDefaultFs Reads the NameNode's `fs.defaultFS`. */
export const hdfsSpark = (
  values: Values,
  context: SessionContext,
  readDefaultFs: SparkSource["readFileSystem"],
): SparkSource => ({
  readFileSystem: async (signal) => USABLE_NAME.exec((await readDefaultFs(signal)) ?? "")?.[0],

  async open(settings, signal) {
    const address = findSparkAddress(values);
    if (!address) throw explainNoServer();
    const options = { address, server: toSparkServer(address, values), user: fieldText(values.user), context };
    return (await import("./session")).openSparkSession(options, settings, signal);
  },
});

const explainNoServer = (): Failure =>
  new Failure({
    code: "invalid",
    what: text("This connection names no Spark server."),
    fix: advise(text("Give it the field “spark”, such as {0}.", SPARK_EXAMPLE), {
      connectionString: `Set SPARK_REMOTE to its URL, such as ${SPARK_EXAMPLE}.`,
    }),
    field: "spark",
  });
