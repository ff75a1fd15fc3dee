// @needs sshd kerberos openssl own:kafka own:hdfs

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import type { Kafka } from "kafkajs";
import { ConfigurationTarget, env, Uri, workspace } from "vscode";
import { HDFS_PRINCIPALS, startKerberizedHdfs } from "../../dev/servers/access/kerberized-hdfs";
import { KAFKA_PRINCIPAL, startKerberizedKafka } from "../../dev/servers/access/kerberized-kafka";
import { type SshServers, startSshServers } from "../../dev/servers/access/sshd";
import { BROKER_HOST, startTokenBroker } from "../../dev/servers/access/token-broker";
import { CLIENT_ID, CLIENT_SECRET, startTokenServer, type TokenServer } from "../../dev/servers/access/token-server";
import { Authority } from "../../dev/servers/certificates";
import { LIBS } from "../../dev/servers/folders";
import { kafkaTool, stopKafka } from "../../dev/servers/kafka";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { newTopics } from "../../dev/servers/new-topics";
import { freePort } from "../../dev/servers/process";
import { useRealm } from "../kerberos/realm";
import { eventually } from "../support/eventually";
import { Tools } from "../systems/kafka/tools";
import { connectionReport } from "./connection-report";
import { api, setProfiles, textOf, useProfile } from "./profiles";

const SECRET_VARIABLE = "CLUSTER_OBSERVER_TEST_SECRET";
const SECRET_REFERENCE = `\${env:${SECRET_VARIABLE}}`;

const setTimeoutSetting = (seconds: number | undefined) =>
  workspace.getConfiguration("clusterObserver").update("timeout", seconds, ConfigurationTarget.Global);

/** The titles and states of a report's steps. */
const stepsOf = (report: string) => report.match(/^\S.* · (ok|warning|failed)/gm) ?? [];

describe("company logins in the extension host", () => {
  const realm = useRealm([KAFKA_PRINCIPAL, ...HDFS_PRINCIPALS], { appRoot: env.appRoot, node: process.execPath });
  let ssh: SshServers;
  const route = () => ({ ssh: "twohops", sshConfig: ssh.config });

  before(async () => {
    ssh = await startSshServers();
    // The first Kerberos login to a new JVM is slow on a busy machine.
    await setTimeoutSetting(60);
  });

  after(async () => {
    delete process.env[SECRET_VARIABLE];
    await setProfiles(undefined);
    await setTimeoutSetting(undefined);
    await ssh?.stop();
  });

  describe("Kerberos", () => {
    let hdfs: { readonly url: string; readonly auth: string };
    let kafka: { readonly brokers: readonly string[]; readonly sasl: string };

    before(async () => {
      const cluster = await startKerberizedHdfs(realm.path("hdfs"), realm.kdc);
      writeFileSync(realm.path("local.txt"), "for ticket holders");
      await cluster.dfs("-put", realm.path("local.txt"), "/private.txt");
      const broker = await startKerberizedKafka(realm.path("kafka"), realm.kdc);
      const args = ["--bootstrap-server", broker.plain.brokers.join(), "--topic", "orders"];
      await kafkaTool(broker.plain, "org.apache.kafka.tools.ConsoleProducer", args, "first order\n");
      hdfs = { url: cluster.url, auth: "kerberos" };
      kafka = { brokers: [broker.announced], sasl: "gssapi" };
    });

    it("reads a file and a record through two SSH hops", async () => {
      const connections = [
        { system: "hdfs", ...hdfs },
        { system: "kafka", ...kafka },
      ];
      await useProfile({ name: "kerberos", ...route(), connections });
      assert.equal(await textOf(Uri.parse("cluster://kerberos/hdfs/private.txt")), "for ticket holders");
      assert.match(await textOf(Uri.parse("cluster://kerberos/kafka/topics/orders/0/0")), /first order/);
    });

    it("stops Test Connection at the login if the ticket has expired", async () => {
      await realm.kdc.expireTicket();
      for (const [system, values] of Object.entries({ hdfs, kafka })) {
        const report = await connectionReport(system, { ...values, ...route() }, 1);
        assert.equal(stepsOf(report).at(-1), "Login and protocol · failed", report);
        assert.match(report, /ticket has expired.*Run kinit/);
      }
    });
  });

  describe("OAuth", () => {
    let tokens: TokenServer;
    let writer: Kafka;
    let connection: object;

    before(async () => {
      tokens = await startTokenServer();
      const { server, oauthPort } = await startTokenBroker(LIBS, realm.path("oauth"), tokens.issuer);
      writer = kafkaClient(server.brokers, { retry: { retries: 10 } });
      const admin = writer.admin();
      await admin.connect();
      await newTopics(admin, { topic: "orders", numPartitions: 1 });
      await admin.disconnect();
      await new Tools(server).commit("billing", "orders", [0]);
      const oauth = { tokenUrl: `${tokens.issuer}/token`, clientId: CLIENT_ID, clientSecret: SECRET_REFERENCE };
      connection = { system: "kafka", brokers: [`${BROKER_HOST}:${oauthPort}`], sasl: "oauthbearer", oauth };
    });

    after(async () => {
      tokens?.stop();
      await stopKafka(realm.path("oauth"));
    });

    async function produce(): Promise<void> {
      const producer = writer.producer();
      await producer.connect();
      await producer.send({ topic: "orders", messages: [{ value: "x" }] }).finally(() => producer.disconnect());
    }

    const lag = async () => (await (await api()).lag(Uri.parse("cluster://oauth/kafka"))).groups[0]?.lag;

    it("keeps Consumer Lag current after a killed tunnel", async () => {
      process.env[SECRET_VARIABLE] = CLIENT_SECRET;
      await useProfile({ name: "oauth", ...route(), connections: [connection] });
      await produce();
      assert.equal(await lag(), "1");

      const logins = ssh.logins();
      ssh.drop();
      await produce();
      await eventually("the lag after the drop", async () => (await lag().catch(() => undefined)) === "2");
      assert.equal(ssh.logins(), logins + 1);
    });
  });

  describe("Test Connection", () => {
    it("stops at a dead jump host", async () => {
      const sshConfig = ssh.configWith("Host jump", `Port ${await freePort()}`);
      const report = await connectionReport("redis", { url: "redis://redis.corp.test", ssh: "twohops", sshConfig }, 1);
      assert.deepEqual(stepsOf(report), ["Route through the SSH host twohops · failed"]);
      assert.match(report, /Connection refused.*Check that “ssh -F .* twohops” works in a terminal/);
    });

    it("stops at a wrong store password", async () => {
      const authority = new Authority();
      try {
        const keyStore = authority.file("client.p12");
        const files = ["-in", authority.file("ca.crt"), "-inkey", authority.file("ca.key")];
        execFileSync("openssl", ["pkcs12", "-export", ...files, "-out", keyStore, "-passout", "pass:right"]);
        const values = { url: "rediss://redis.corp.test", keyStore, keyStorePassword: "wrong-71c", ...route() };
        const report = await connectionReport("redis", values, 1);
        assert.deepEqual(stepsOf(report), ["Route through the SSH host twohops · ok", "Certificate files · failed"]);
        assert.match(report, /keyStorePassword/);
        assert.doesNotMatch(report, /wrong-71c/);
      } finally {
        authority.remove();
      }
    });
  });
});
