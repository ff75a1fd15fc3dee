// @needs nothing @gate

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { loadTls } from "../../../src/connections/tls/secure-context";
import { systems } from "../../../src/systems/index";
import { readTlsSettings } from "../../../src/systems/kit/connection/tls-fields";
import { openSystem } from "../../support/session";
import { securedAt } from "../../support/values";

describe("the PEM files of a connection", () => {
  const home = mkdtempSync(join(tmpdir(), "home-"));
  const variable = process.platform === "win32" ? "USERPROFILE" : "HOME";
  const before = process.env[variable];
  beforeEach(() => {
    process.env[variable] = home;
    assert.equal(homedir(), home);
  });
  afterEach(() => {
    process.env[variable] = before;
  });
  after(() => rmSync(home, { recursive: true }));

  it("are read from where they stand, also below ~", async () => {
    writeFileSync(join(home, "ca.pem"), rootCertificates[0] ?? "");
    for (const ca of ["~/ca.pem", join("~", "ca.pem"), join(home, "ca.pem")]) {
      const { authorities, client } = await loadTls(readTlsSettings({ ca, key: "" }), async () => undefined);
      assert.deepEqual([authorities, client], [1, undefined]);
    }
  });

  for (const system of systems.filter(({ fields }) => fields.some(({ name }) => name === "ca"))) {
    it(`of ${system.title} may stand below ~, and the field is named where one cannot be read`, async () => {
      const values = { ...securedAt(system, 1), ca: "~/no.pem" };
      await assert.rejects(openSystem(system, system.id, values, {}), (error: Error) => {
        assert.match(error.message, /field “ca” cannot be read/);
        assert.ok(error.message.includes(join(home, "no.pem")), error.message);
        return true;
      });
    });
  }
});
