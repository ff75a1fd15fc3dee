import assert from "node:assert/strict";
import { child, root } from "../../src/core/address";
import type { Session, Values } from "../../src/core/contract/system";
import { findSystem, systems } from "../../src/systems/index";
import { kafka } from "../../src/systems/kafka/system";
import { securedAt, valuesAt } from "../support/values";
import { type FaultServers, PASSWORD } from "./servers";
import type { Subject } from "./trial";

/** The systems whose servers know users here. */
export type Secured = "redis" | "kafka" | "hdfs";
export const SECURED: readonly Secured[] = ["redis", "kafka", "hdfs"];
/** all of them */
export const NAMES: readonly string[] = systems.map(({ id }) => id);

/** Connections to the servers of the matrix, good and bad. */
export class Subjects {
  constructor(private readonly servers: FaultServers) {}

  portOf(name: string): number {
    return this.servers.victim(name).port;
  }

  /** A connection to a server through `port` of this machine. */
  at(name: string, port: number, tls: { readonly ca?: string } | undefined = undefined): Subject {
    const system = findSystem(name);
    assert.ok(system, name);
    // A certificate is for a name, and a plain port is reached without one.
    const values = tls ? securedAt(system, port) : valuesAt(system, port, "127.0.0.1");
    const announced = `localhost:${this.portOf(name)}`;
    const isMapped = name === "kafka" && port !== this.portOf(name);
    const hostMap = { [announced]: `${tls ? "localhost" : "127.0.0.1"}:${port}` };
    return { system, values: { ...values, ...(tls?.ca ? { ca: tls.ca } : {}), ...(isMapped ? { hostMap } : {}) } };
  }

  /** Says who it is. HDFS without Kerberos takes everybody at their word. */
  withSecret(name: Secured, secret: string): Subject {
    const secrets = { password: secret, token: secret };
    switch (name) {
      case "redis":
        return { ...this.withValues("redis", { user: "named" }), secrets };
      case "kafka":
        return {
          system: kafka,
          values: { brokers: [`localhost:${this.servers.kafka.sasl}`], sasl: "plain", user: "poor" },
          secrets,
        };
      case "hdfs":
        return { ...this.at("hdfs", this.portOf("hdfs")), secrets };
    }
  }

  private withValues(name: Secured, values: Values): Subject {
    const subject = this.at(name, this.portOf(name));
    return { ...subject, values: { ...subject.values, ...values } };
  }

  /** A user who may log in, and hardly more. */
  withoutRights(name: Secured): Subject {
    const secrets = { password: PASSWORD };
    switch (name) {
      case "redis": {
        const look = (session: Session, signal: AbortSignal) =>
          session.children(child(root("p", "redis"), "0"), { limit: 10 }, signal);
        return { ...this.withValues("redis", { user: "poor" }), secrets, look };
      }
      case "kafka": {
        const look = (session: Session, signal: AbortSignal) =>
          session.children(child(root("p", "kafka"), "topics", "plain"), { limit: 10 }, signal);
        return { ...this.withSecret("kafka", PASSWORD), look };
      }
      case "hdfs": {
        const look = (session: Session, signal: AbortSignal) =>
          session.children(child(root("p", "hdfs"), "closed"), { limit: 10 }, signal);
        return { ...this.withValues("hdfs", { user: "nobody" }), look };
      }
    }
  }
}
