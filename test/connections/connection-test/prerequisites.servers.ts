// @needs openssl

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { pipeline } from "node:stream";
import { freePort } from "../../../dev/servers/process";
import type { Values } from "../../../src/core/contract/system";
import { redis } from "../../../src/systems/redis/system";
import { Company, type Secrets } from "../tls/company";
import { fieldsOf, line, said, tested, told } from "./tested";

describe("Test Connection before the login", () => {
  let company: Company;
  let port: number;
  before(async () => {
    company = new Company();
    port = await company.listen();
  });
  after(() => company.remove());

  const test = (values: Values, secrets?: Secrets) =>
    tested(redis, { url: `rediss://localhost:${port}`, ca: company.file("ca.crt"), ...values }, { secrets });

  it("stops at a wrong store password, and never shows it", async () => {
    const steps = await test({ keyStore: company.pkcs12("ec") }, { keyStorePassword: "bad-71c" });
    assert.deepEqual(steps.map(line), ["Certificate files: failed"]);
    assert.deepEqual(fieldsOf(steps[0]), ["keyStorePassword"]);
    assert.doesNotMatch(JSON.stringify(steps), /bad-71c/);
  });

  it("stops at a command that fails", async () => {
    const steps = await test({ passwordCommand: [process.execPath, "-e", "process.exit(3)"] });
    assert.deepEqual(steps.map(line), ["Certificate files: ok", "Password command: failed"]);
    assert.deepEqual(fieldsOf(steps[1]), ["passwordCommand"]);
  });

  it("stops at the handshake if the server requires a client certificate", async () => {
    const last = (await test({})).at(-1);
    assert.equal(last?.id, `tls:localhost:${port}`);
    assert.match(said(last), /requires a client certificate/);
    assert.deepEqual(fieldsOf(last), ["keyStore"]);
  });

  it("warns of an expired client certificate, and of several keys", async () => {
    company.signExpired("old", "middle");
    const [expired] = await test({ keyStore: company.concat("old.pem", "old.key", "old.crt", "middle.crt") });
    assert.match(said(expired), /client certificate has expired/);
    const keyStore = company.concat("all.pem", "old.pem", "ec.key", "ec.crt", "rsa.key", "rsa.crt");
    const [several] = await test({ keyStore });
    assert.match(said(several), /several suitable keys/);
    assert.ok(told(several).includes("Client certificate: CN=ec"));
  });

  it("stops at a dead proxy", async () => {
    const steps = await test({ proxy: `http://127.0.0.1:${await freePort()}` });
    assert.match(steps.map(line).join(), /^Route through [^,]+: failed$/);
    assert.deepEqual(fieldsOf(steps[0]), ["proxy"]);
  });

  it("leaves the name to the far end of a route", async () => {
    const proxy = createServer().on("connect", (_, socket) => {
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      pipeline(socket, connect(port, "127.0.0.1"), socket, () => {});
    });
    const proxyPort = await freePort();
    await once(proxy.listen(proxyPort, "127.0.0.1"), "listening");
    const keyStore = company.concat("ec.pem", "ec.key", "ec.chain");
    const steps = await test({ proxy: `http://127.0.0.1:${proxyPort}`, keyStore }).finally(() => proxy.close());
    const states = steps.slice(0, 4).map(({ id, state }) => `${id.split(":")[0]} ${state}`);
    assert.deepEqual(states, ["route ok", "files ok", "tcp ok", "tls ok"]);
  });
});
