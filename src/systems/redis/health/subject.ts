import { type Address, child } from "../../../core/address";
import type { Finding } from "../../../core/contract/health";
import { type Text, text } from "../../../core/text";

/** A server that findings are about. */
export interface Subject {
  readonly id: string;
  /** in the summary: "Redis" if the connection has one master, otherwise "master 10.0.0.1:6379" */
  readonly name: Text;
  /** what clients need it for; "standby" is a replica that only waits for a failover */
  readonly duty: "writes" | "reads" | "standby";
  /** the root of the connection */
  readonly top: Address;
}

export const nodeName = (role: "master" | "replica", id: string): Text =>
  role === "master" ? text("master {0}", id) : text("replica {0}", id);

/** Nodes have no rows of their own; the Info document shows their figures. */
export const infoAddress = (top: Address): Address => child(top, "info");

/** The fields of a finding that makes the connection unavailable. */
export const outage = (clause: Text): Pick<Finding, "severity" | "impact"> => ({
  severity: "error",
  impact: { state: "unavailable", clause },
});
