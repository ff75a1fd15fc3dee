// @needs openssl @gate

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkProfiles } from "../../src/connections/profile-check";
import { systems } from "../../src/systems/index";
import { connect, leaksIn } from "./suites/leaks";

describe("canary: the secrets of routes and certificates", () => {
  let dir: string;
  let port: number;
  // No real proxy repeats the login that it rejects.
  const echo = createServer((socket) =>
    socket
      .on("error", () => {})
      .once("data", (request) => socket.end(`HTTP/1.1 407 ${/Basic \S+/.exec(String(request))}\r\n\r\n`)),
  );

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), "canary-"));
    for (const command of [
      "req -x509 -newkey rsa:2048 -subj /CN=canary -keyout key -out cert -passout pass:right",
      "pkcs12 -export -in cert -inkey key -out store -passin pass:right -passout pass:right",
    ])
      execFileSync("openssl", command.split(" "), { cwd: dir, stdio: "pipe" });
    await once(echo.listen(0, "127.0.0.1"), "listening");
    ({ port } = echo.address() as AddressInfo);
  });

  after(() => {
    echo.close();
    rmSync(dir, { recursive: true });
  });

  for (const system of systems)
    it(`appear in no output of ${system.title}, whose error names the wrong one`, async () => {
      const local = JSON.parse(JSON.stringify(system.localhost.values).replace(/localhost:\d+/, `127.0.0.1:${port}`));
      for (const [field, fields] of Object.entries({
        proxyPassword: { proxy: `http://ann@127.0.0.1:${port}` },
        keyPassword: { tls: true, cert: join(dir, "cert"), key: join(dir, "key") },
        keyStorePassword: { tls: true, keyStore: join(dir, "store") },
        trustStorePassword: { tls: true, trustStore: join(dir, "store") },
      })) {
        const value = [{ name: "p", connections: [{ system: system.id, ...local, ...fields }] }];
        const { values } =
          checkProfiles([{ origin: "user", value }], systems, {}).profiles[0]?.connections[0] ?? assert.fail(field);
        const secret = crypto.randomUUID();
        const { outputs, usedSecrets } = await connect(system, values, secret);
        assert.ok(usedSecrets.has(field), field);
        assert.deepEqual({ [field]: leaksIn(outputs, secret) }, { [field]: [] });
        assert.match(String(outputs.error[1]), new RegExp(`"field":"${field}"`));
      }
    });
});
