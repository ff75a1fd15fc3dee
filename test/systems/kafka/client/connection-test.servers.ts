// @needs own:kafka openssl

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Authority } from "../../../../dev/servers/certificates";
import { startKafka, stopKafka } from "../../../../dev/servers/kafka";
import { freePort } from "../../../../dev/servers/process";
import type { Values } from "../../../../src/core/contract/system";
import { kafka } from "../../../../src/systems/kafka/system";
import { fieldsOf, line, said, tested, told } from "../../../connections/connection-test/tested";

const PASSWORD = "never-shown-secret";

/** A broker with TLS, logins and permissions, that announces an address which leads nowhere to those who come by one door. */
describe("the way to a real Kafka", () => {
  const dir = mkdtempSync(join(tmpdir(), "kafka-doors-"));
  let authority: Authority;
  let [plain, sasl, tls, away] = ["", "", "", ""];

  before(async () => {
    authority = new Authority();
    authority.sign("localhost");
    const [port, controllerPort] = [await freePort(), await freePort()];
    plain = `localhost:${port}`;
    [sasl, tls, away] = [
      `localhost:${await freePort()}`,
      `localhost:${await freePort()}`,
      `localhost:${await freePort()}`,
    ];
    const store = join(dir, "broker.pem");
    writeFileSync(store, Buffer.concat([authority.read("localhost.key"), authority.read("localhost.crt")]));
    const jaas = "org.apache.kafka.common.security.plain.PlainLoginModule";
    await startKafka({
      libs: ".local/lib",
      dir,
      port,
      controllerPort,
      properties: {
        listeners: `PLAINTEXT://${plain},CONTROLLER://localhost:${controllerPort},SASL://${sasl},TLS://${tls},AWAY://${away}`,
        "advertised.listeners": `PLAINTEXT://${plain},SASL://${sasl},TLS://${tls},AWAY://kafka-1.invalid:9092`,
        "listener.security.protocol.map":
          "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT,TLS:SSL,AWAY:PLAINTEXT",
        "sasl.enabled.mechanisms": "PLAIN",
        "listener.name.sasl.plain.sasl.jaas.config": `${jaas} required user_alice="${PASSWORD}";`,
        "ssl.keystore.type": "PEM",
        "ssl.keystore.location": store,
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:ANONYMOUS",
      },
    });
  });

  after(async () => {
    await stopKafka(dir);
    rmSync(dir, { recursive: true, force: true });
    authority?.remove();
  });

  it("follows the host map for a bootstrap broker, and accepts a server name", async () => {
    const address = tls.replace("localhost", "127.0.0.1");
    const variants: Values[] = [
      { brokers: [plain], hostMap: { [plain]: address } },
      { brokers: [address], serverName: "localhost" },
    ];
    for (const values of variants) {
      const steps = await tested(kafka, { ...values, ssl: true, ca: authority.file("ca.crt") });
      assert.deepEqual(steps.filter(({ state }) => state === "failed").map(said), []);
    }
  });

  it("leads through TLS to the version and what the user may do", async () => {
    const steps = await tested(kafka, { brokers: [tls], ssl: true, ca: authority.file("ca.crt") });
    assert.deepEqual(steps.map(line), [
      "Certificate files: ok",
      "DNS lookup of localhost: ok",
      `Connection to ${tls}: ok`,
      `TLS with ${tls}: ok`,
      "Login and protocol: ok",
      "Permissions: ok",
      "Other nodes: skipped",
    ]);
    assert.match(told(steps[4]).join(), /Version: Kafka \d/);
    assert.match(told(steps[5]).join(), /With the cluster: .*ALTER/);
  });

  it("says that a user without permissions may do nothing with the cluster", async () => {
    const steps = await tested(kafka, { brokers: [sasl], sasl: "plain", user: "alice" }, secret(PASSWORD));
    assert.deepEqual(told(steps.find(({ id }) => id === "rights")), ["With the cluster: nothing"]);
  });

  it("ends at a wrong password, and never shows it", async () => {
    const wrong = "never-shown-either";
    const steps = await tested(kafka, { brokers: [sasl], sasl: "plain", user: "alice" }, secret(wrong));
    assert.match(said(steps.at(-1)), /login/);
    assert.doesNotMatch(JSON.stringify(steps), /never-shown/);
    assert.deepEqual(fieldsOf(steps.at(-1)), ["password", "sasl", "user", "token"]);
  });

  it("tells TLS from its absence, both ways", async () => {
    const unsaid = await tested(kafka, { brokers: [tls] });
    assert.match(said(unsaid.at(-1)), /uses TLS, but the profile does not/);
    assert.deepEqual(unsaid.at(-1)?.fixes, [{ field: "ssl", suggestion: true }]);
    const absent = await tested(kafka, { brokers: [plain], ssl: true });
    assert.equal(absent.at(-1)?.id, `tls:${plain}`);
    assert.deepEqual(absent.at(-1)?.fixes, [{ field: "brokers" }, { field: "ssl" }]);
  });

  it("passes for the only broker, although its announced address leads nowhere", async () => {
    const steps = await tested(kafka, { brokers: [away] });
    assert.equal(steps.map(line).at(-1), "Other nodes: skipped");
    const mapped = await tested(kafka, { brokers: [away], hostMap: { "kafka-1.invalid:9092": away } });
    assert.ok(
      mapped.every(({ state }) => state !== "failed"),
      mapped.map(line).join("\n"),
    );
  });

  const secret = (password: string) => ({ secrets: { password } });
});
