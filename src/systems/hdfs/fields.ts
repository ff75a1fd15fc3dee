import type { ConnectionSchema } from "../../core/contract/system";
import { text } from "../../core/text";
import { PASSWORD_COMMAND_FIELD, TOKEN_COMMAND_FIELD } from "../kit/connection/login-fields";
import { ROUTE_FIELDS } from "../kit/connection/route-fields";
import { checkTls, TLS_FIELDS } from "../kit/connection/tls-fields";
import { checkHostMap, formatHostPort } from "../kit/fields";
import { isWebAddress, urlCompleter } from "../kit/web-address";
import { endpointsIn, parseEndpoint } from "./client/endpoint";
import { nameNodes } from "./client/servers";
import { checkSparkField, findSparkAddress, formatTokenEndpoint, SPARK_EXAMPLE } from "./spark/address";

export const connectionSchema: ConnectionSchema = {
  fields: [
    {
      name: "url",
      type: "text",
      label: text("URL"),
      help: text("The HTTP address of the NameNode, or of a gateway such as Knox or HttpFS."),
      required: true,
      placeholder: "http://localhost:9870",
      complete: urlCompleter(9870),
    },
    {
      name: "user",
      type: "text",
      label: text("User"),
      help: text("The HDFS username. Defaults to the HDFS web user, who may have few permissions."),
      placeholder: "hadoop",
    },
    {
      name: "standby",
      type: "list",
      label: text("Other NameNodes"),
      help: text("The URLs of the other NameNodes, for high availability; the active one is found automatically."),
      placeholder: "http://namenode2:9870",
      complete: urlCompleter(9870),
      advanced: true,
    },
    {
      name: "hostMap",
      type: "map",
      label: text("DataNode host mapping"),
      help: text(
        "Maps DataNode names that are unreachable from here to other addresses. Both sides are host or host:port.",
      ),
      placeholder: "datanode:9864",
      advanced: true,
    },
    {
      name: "allowHttpDataNodes",
      type: "boolean",
      label: text("DataNodes without TLS"),
      help: text(
        "Whether an https:// address may redirect reads and uploads to DataNodes at http://. The delegation token and the content are then sent unencrypted.",
      ),
      fallback: false,
      advanced: true,
    },
    {
      name: "auth",
      type: "text",
      label: text("Login"),
      help: text(
        "With kerberos, your ticket from kinit or the Windows logon is used. With simple, the user, password or token is used.",
      ),
      options: ["simple", "kerberos"],
      advanced: true,
    },
    {
      name: "password",
      type: "secret",
      label: text("Password"),
      help: text("The user's password, for a gateway with HTTP Basic login such as Knox."),
      advanced: true,
    },
    {
      name: "token",
      type: "secret",
      label: text("Delegation token"),
      help: text("For a cluster with Kerberos: the token from “hadoop dtutil print” or GETDELEGATIONTOKEN."),
      advanced: true,
    },
    {
      name: "spark",
      type: "text",
      label: text("Spark Connect URL"),
      help: text(
        "A Spark server beside this HDFS, for large tables. It gets a job only when you choose “Run on Spark”.",
      ),
      placeholder: SPARK_EXAMPLE,
      advanced: true,
    },
    {
      name: "sparkToken",
      type: "secret",
      label: text("Spark token"),
      help: text("The bearer token of Spark Connect, if the server or its gateway needs one."),
      advanced: true,
    },
    PASSWORD_COMMAND_FIELD,
    TOKEN_COMMAND_FIELD,
    ...TLS_FIELDS,
    ...ROUTE_FIELDS,
  ],
  servers: nameNodes,
  localhost: { port: 9870, values: { url: "http://localhost:9870" } },

  endpoint({ url = "" }) {
    const endpoint = parseEndpoint(String(url));
    return isWebAddress(endpoint) ? formatHostPort(endpoint) : String(url);
  },

  secretEndpoint: (field, values) => (field === "sparkToken" ? formatTokenEndpoint(values) : undefined),

  check(values) {
    for (const { entry, endpoint } of endpointsIn(values))
      if (!isWebAddress(endpoint)) return { field: entry, why: endpoint };
    // `ca` is also valid beside http://, since DataNodes may still use TLS.
    const usesTls = /^\s*https:/i.test(String(values.url)) || findSparkAddress(values)?.usesTls === true;
    const tlsProblem = checkTls({ ...values, ca: "" }, usesTls, '"url": "https://…"');
    // A DataNode may be mapped by its host alone, and then keeps its port.
    return checkHostMap(values, "hostMap", 1) ?? checkSparkField(values) ?? tlsProblem;
  },
};
