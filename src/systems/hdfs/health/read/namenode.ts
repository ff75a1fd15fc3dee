import { inSlices } from "../../../../core/deadline";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { formatHostPort } from "../../../kit/fields";
import { string } from "../../client/path";
import type { NameNodeInfo, NameNodeReport } from "../readings";
import { parseInfo, parseState } from "./parse";
import type { Servlets, WebServer } from "./servlets";

export type NameNodeStatus = Omit<NameNodeReport, "info">;

/** Cheap, and independent of the lock of the file system. */
export async function readStatus(servlets: Servlets, server: WebServer, signal: AbortSignal): Promise<NameNodeStatus> {
  const bean = await servlets.beans(server, "NameNode", "NameNodeStatus", signal);
  const state = parseState(bean.State);
  if (state) return { state, rpcAddress: string(bean.HostAndPort) };
  // The status is registered only after the image has been loaded, which can take many minutes.
  const progress = bean.State === undefined && (await servlets.beans(server, "NameNode", "StartupProgress", signal));
  if (progress && progress.PercentComplete !== undefined) return { state: "initializing" };
  throw new Failure({
    code: "unsupported",
    what: text("{0} does not serve the JMX page of a NameNode.", formatHostPort(server.origin)),
    why: text("Gateways such as HttpFS and Knox do not; use the URL of a NameNode."),
  });
}

export async function readInfo(servlets: Servlets, server: WebServer, signal: AbortSignal): Promise<NameNodeInfo> {
  // Hadoop caches FSNamesystem for 10 seconds, so the other beans take precedence.
  const names = ["FSNamesystem", "*Block*State", "NameNodeInfo"];
  const beans = await Promise.all(names.map((name) => servlets.beans(server, "NameNode", name, signal)));
  const info = await inSlices(parseInfo(Object.assign(Object.create(null), ...beans), server.origin.protocol), signal);
  if (info) return info;
  const what = text("The JMX page of {0} is incomplete.", formatHostPort(server.origin));
  throw new Failure({ code: "protocol", what });
}
