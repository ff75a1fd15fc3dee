// @needs openssl @gate

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Server } from "node:tls";
import { Authority } from "../../dev/servers/certificates";
import { systems } from "../../src/systems/index";
import { openSystem } from "../support/session";
import { securedAt } from "../support/values";

const VARIABLE = "NODE_TLS_REJECT_UNAUTHORIZED";

// A dev container can set it for all that runs there, with `remoteEnv`; so does many a shell.
describe(`certificates are checked whatever ${VARIABLE} says`, () => {
  const former = process.env[VARIABLE];
  let authority: Authority;
  let server: Server;
  let heard = 0;

  before(async () => {
    authority = new Authority();
    authority.sign("localhost");
    const files = { cert: authority.read("localhost.crt"), key: authority.read("localhost.key") };
    server = createServer(files, (socket) => {
      socket
        .on("error", () => {})
        .on("data", ({ length }: Buffer) => {
          heard += length;
          socket.destroy();
        });
    }).on("tlsClientError", () => {});
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    process.env[VARIABLE] = "0";
  });

  after(() => {
    if (former === undefined) delete process.env[VARIABLE];
    else process.env[VARIABLE] = former;
    server.close();
    authority.remove();
  });

  for (const system of systems) {
    it(`by ${system.title}`, async () => {
      const address = server.address();
      assert.ok(typeof address === "object" && address);
      const values = {
        ...securedAt(system, address.port),
        user: "u",
        ...(system.id === "kafka" ? { sasl: "plain" } : {}),
      };
      const secrets = { password: "canary-5c1", token: "canary-5c1" };
      await assert.rejects(openSystem(system, system.id, values, { secrets }), { code: "tls" });
      assert.equal(heard, 0);
    });
  }
});
