import assert from "node:assert/strict";
import type { LaneTest } from "../support/lanes";
import { valuesAt } from "../support/values";
import type { FaultCluster } from "./fault-cluster";
import type { Mode } from "./proxy";
import { NAMES, SECURED } from "./subjects";
import { LONG_TIMEOUT, PooledConnection, type Seen, SHORT_TIMEOUT } from "./trial";

/** What can happen to a connection to one server. */
export function oneServer(cluster: FaultCluster, inLane: LaneTest): void {
  for (const name of NAMES) {
    describe(name, () => {
      inLane(name, "refused", async () => {
        const proxy = await cluster.through(name);
        await proxy.stop();
        await cluster.trial("refused", cluster.subjects.at(name, proxy.port), ["refused"], {
          heal: () => proxy.start(),
        });
      });

      inLane(name, "a name that nobody knows", async () => {
        const { system } = cluster.subjects.at(name, 1);
        const values = valuesAt(system, 1, "no-such-host.invalid");
        await cluster.trial("unresolvable", { system, values }, ["unresolvable"]);
      });

      const spoilt: readonly (readonly [Mode, readonly Seen["code"][]])[] = [
        ["mute", ["timeout"]],
        ["drip", ["timeout"]],
        ["cut", ["closed"]],
        ["garbage", ["protocol"]],
      ];
      for (const [mode, codes] of spoilt) {
        inLane(name, `${mode}: from the beginning`, async () => {
          const proxy = await cluster.through(name);
          proxy.set(mode);
          await cluster.trial(WORDS[mode], cluster.subjects.at(name, proxy.port), codes, {
            heal: () => proxy.set("pass"),
          });
        });
      }

      for (const [mode, codes] of spoilt) {
        inLane(name, `${mode}: in an open session`, async () => {
          const proxy = await cluster.through(name);
          await cluster.trial(`${WORDS[mode]}, in an open session`, cluster.subjects.at(name, proxy.port), codes, {
            cause: () => proxy.spoil(mode),
            heal: () => proxy.set("pass"),
          });
        });
      }

      inLane(name, "another protocol on the port", async () => {
        // No other lane freezes or kills these two.
        const other = name === "redis" ? cluster.servers.twoNameNodes.http.nn2 : cluster.servers.unharmed.port;
        // Redis takes what Kafka says for the beginning of a long command.
        const codes = ["protocol", "timeout", "closed"] as const;
        const timeout = name === "hdfs" ? LONG_TIMEOUT : SHORT_TIMEOUT;
        const seen = await cluster.trial("wrong protocol", cluster.subjects.at(name, other), codes, { timeout });
        if (name === "hdfs") assert.match(seen.words, /without a response.*Check the port in the field “url”/);
      });

      inLane(name, "TLS to a plain port", async () => {
        // Redis waits for the end of what it takes for a command.
        const codes = name === "redis" ? (["timeout"] as const) : (["tls", "closed", "timeout"] as const);
        const timeout = name === "kafka" || name === "hdfs" ? LONG_TIMEOUT : SHORT_TIMEOUT;
        const subject = cluster.subjects.at(name, cluster.subjects.portOf(name), {});
        const seen = await cluster.trial("TLS to plain", subject, codes, { timeout });
        assert.match(seen.words, WITHOUT_TLS[name] ?? /TLS|did not respond|closed/);
      });

      inLane(name, "plain to a TLS port", async () => {
        const proxy = await cluster.through(name, {
          cert: cluster.right.read("localhost.crt"),
          key: cluster.right.read("localhost.key"),
        });
        const seen = await cluster.trial("plain to TLS", cluster.subjects.at(name, proxy.port), ["closed", "tls"]);
        assert.match(seen.words, WITH_TLS[name] ?? /TLS/);
      });

      inLane(name, "a certificate of another authority, and then the right one", async () => {
        const proxy = await cluster.through(name, {
          cert: cluster.right.read("localhost.crt"),
          key: cluster.right.read("localhost.key"),
        });
        await cluster.trial("wrong CA", cluster.subjects.at(name, proxy.port, { ca: cluster.wrong.file("ca.crt") }), [
          "tls",
        ]);
        const good = new PooledConnection(cluster.subjects.at(name, proxy.port, { ca: cluster.right.file("ca.crt") }));
        await good.look();
        await good.end();
      });

      inLane(name, "a certificate of another name", async () => {
        const proxy = await cluster.through(name, {
          cert: cluster.right.read("elsewhere.crt"),
          key: cluster.right.read("elsewhere.key"),
        });
        const subject = cluster.subjects.at(name, proxy.port, { ca: cluster.right.file("ca.crt") });
        const seen = await cluster.trial("a certificate of another name", subject, ["tls"]);
        assert.match(seen.words, /Use a name from the certificate as the host/);
      });

      inLane(name, "a certificate that has expired", async () => {
        const proxy = await cluster.through(name, {
          cert: cluster.right.read("expired.crt"),
          key: cluster.right.read("expired.key"),
        });
        await cluster.trial(
          "expired certificate",
          cluster.subjects.at(name, proxy.port, { ca: cluster.right.file("ca.crt") }),
          ["tls"],
        );
      });

      const user = SECURED.find((secured) => secured === name);
      if (user) {
        inLane(name, "a wrong secret", async () => {
          const subject = cluster.subjects.withSecret(user, "wrong-secret-word");
          // HDFS without Kerberos has no secret: it takes everybody at their word, and looks at no token.
          await cluster.trial("wrong password", subject, [name === "hdfs" ? "shown" : "authentication"]);
        });

        inLane(name, "too few rights", async () => {
          await cluster.trial("too few rights", cluster.subjects.withoutRights(user), ["denied"]);
        });
      }

      inLane(name, "frozen, and continued", async () => {
        const victim = cluster.servers.victim(name);
        const fault = { cause: () => victim.signal("SIGSTOP"), heal: () => victim.signal("SIGCONT") };
        await cluster.trial("frozen", cluster.subjects.at(name, victim.port), ["timeout"], fault).finally(fault.heal);
      });

      inLane(name, "killed, and started again", async () => {
        const victim = cluster.servers.victim(name);
        const fault = { cause: () => victim.kill(), heal: () => victim.start() };
        await cluster.trial("killed", cluster.subjects.at(name, victim.port), ["refused"], fault);
      });
    });
  }
}

/** The way out that the words name. */
const WITHOUT_TLS: Readonly<Record<string, RegExp>> = {
  redis: /Correct the port\. Turning off TLS in the field “url” would let anyone/,
  // It hangs up, which tells less than an answer.
  kafka: /Check the port and the field “ssl”: the port may not use TLS/,
  hdfs: /wrong version number\. Correct the port\. Turning off TLS in the field “url” would let anyone/,
};
const WITH_TLS: Readonly<Record<string, RegExp>> = {
  redis: /for TLS the URL begins with rediss:\/\//,
  kafka: /“sasl” and “ssl”/,
  hdfs: /whether it begins with http:\/\/ or https:\/\//,
  rabbitmq: /whether it begins with http:\/\/ or https:\/\//,
};

const WORDS: Readonly<Record<Mode, string>> = {
  pass: "",
  mute: "mute",
  drip: "one byte a second",
  cut: "cut in mid-reply",
  garbage: "garbage",
};
