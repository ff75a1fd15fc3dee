import type { AllowedRequests } from "../../core/contract/system";
import { allowOnly, MAY_EDIT } from "../kit/allowed";

/**
 * Everything that is sent to a cluster for browsing: reads of WebHDFS, the nodes' JMX pages, and single
 * settings from the NameNode's page /conf. FSCK lists open files, and never has the options that move or delete.
 *
 * GETFILEBLOCKLOCATIONS and GETFILECHECKSUM are left out on purpose: the NameNode counts them as an access and updates
 * the file's access time. OPEN does the same, so it is only used when the user wants to see the content.
 */
const looking = {
  names: [
    "GET CONF",
    "GET FSCK",
    "GET GETACLSTATUS",
    "GET GETCONTENTSUMMARY",
    "GET GETFILESTATUS",
    "GET GETHOMEDIRECTORY",
    "GET GETQUOTAUSAGE",
    "GET GETSERVERDEFAULTS",
    "GET JMX",
    "GET LISTSTATUS",
    "GET LISTSTATUS_BATCH",
    "GET LISTXATTRS",
    "GET OPEN",
  ],
};

/** The additional requests for files that are downloaded. */
const downloads = { when: "in a download", names: ["GET GETFILEBLOCKLOCATIONS", "GET GETFILECHECKSUM"] };

/**
 * The additional requests of edits. GETTRASHROOT says where the trash is. SETACL,
 * SETOWNER and SETXATTR only give an upload the attributes of the file that it replaces.
 */
const edits = {
  when: `in an edit ${MAY_EDIT}`,
  names: [
    "GET CHECKACCESS",
    "GET GETFILECHECKSUM",
    "GET GETTRASHROOT",
    "GET GETXATTRS",
    "PUT CREATE",
    "PUT MKDIRS",
    "PUT RENAME",
    "PUT SETACL",
    "PUT SETOWNER",
    "PUT SETPERMISSION",
    "PUT SETREPLICATION",
    "PUT SETXATTR",
    "POST APPEND",
    "DELETE DELETE",
  ],
};

/** The calls of Spark Connect. `core/contract/spark.ts` has the plans that they can carry, which only read. */
const SPARK_METHODS = [
  "AnalyzePlan",
  "Config",
  "ExecutePlan",
  "FetchErrorDetails",
  "Interrupt",
  "ReleaseSession",
] as const;
export type SparkMethod = (typeof SPARK_METHODS)[number];
const spark = { when: "to Spark, in a query that you run there", names: SPARK_METHODS };

export const allowed: readonly AllowedRequests[] = [looking, downloads, edits, spark];

/** The permits of a transport, which check each request before it reaches the socket. */
export const allowLooking = allowOnly("HDFS", looking);
export const allowDownloads = allowOnly("HDFS", looking, downloads);
export const allowEdits = allowOnly("HDFS", looking, edits);
export const allowSpark = allowOnly("Spark", spark);
export type Permit = typeof allowLooking;
