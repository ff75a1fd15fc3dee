import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkProfiles } from "../../src/connections/profile-check";
import { planOffer } from "../../src/connections/project/offer";
import { Consent } from "../../src/observer/consent";
import { systems } from "../../src/systems/index";
import { ProjectStore } from "../../src/vscode/profiles/project-store";
import { Secrets } from "../../src/vscode/profiles/secrets";
import { ACCEPTED_FILES, LATER_FILES, scanProject } from "./project-files";
import stored from "./releases/31376746/stored.json";

describe("the project's profile of 31376746", () => {
  let folder: string;

  before(() => {
    folder = mkdtempSync(join(tmpdir(), "cluster-observer-upgrade-"));
    writeFileSync(join(folder, "machine-id"), stored.machineId);
  });

  after(() => rmSync(folder, { recursive: true, force: true }));

  function openWindow() {
    const refuse = () => assert.fail("Nothing is written.");
    const state = new Map(Object.entries(stored.workspaceState));
    const store = new ProjectStore({ get: <T>(key: string) => state.get(key) as T, update: refuse });
    const entries = new Map(Object.entries(stored.secrets));
    const storage = {
      get: async (key: string) => entries.get(key),
      store: refuse,
      delete: refuse,
      onDidChange: refuse,
    };
    const secrets = new Secrets(storage, folder, false, store);
    const { profiles, problems } = checkProfiles([{ origin: "project", value: [store.state.profile] }], systems, {});
    assert.deepEqual(problems, []);
    const [profile = assert.fail()] = profiles;
    const offer = async (files: Readonly<Record<string, string>>) =>
      planOffer(await scanProject(files), store.state, profile.connections, secrets, []);
    return { profile, secrets, offer };
  }

  it("has its connections and their passwords", async () => {
    const { profile, secrets } = openWindow();
    const logins: unknown[] = [];
    for (const connection of profile.connections) {
      const system = systems.find(({ id }) => id === connection.system) ?? assert.fail();
      logins.push([system.endpoint(connection.values), await secrets.get(system, connection, "password")]);
    }
    assert.deepEqual(logins, [
      ["localhost:9094", undefined],
      ["localhost:6380", "cache-phrase-7"],
      ["localhost:27018", "documents-phrase-7"],
    ]);
  });

  it("still allows edits and agents without a question", () => {
    const { profile } = openWindow();
    assert.equal(profile.access, "edit");
    new Consent(undefined, () => false).assertAgentsAllowed(profile);
  });

  it("offers nothing again that was accepted or dismissed", async () => {
    assert.deepEqual(await openWindow().offer(LATER_FILES), { servers: [], unpublished: [] });
  });

  for (const [change, file, before, after, connection] of [
    ["a new port", "compose.yml", "6380:", "6381:", "redis"],
    ["a new value of a variable", ".env", "9094", "9095", "kafka"],
    ["a removed password", "compose.yml", " --requirepass cache-phrase-7", "", "redis"],
  ] as const)
    it(`offers to update its connection after ${change}`, async () => {
      const files = { ...ACCEPTED_FILES, [file]: ACCEPTED_FILES[file]?.replace(before, after) ?? assert.fail() };
      const { servers } = await openWindow().offer(files);
      assert.deepEqual(
        servers.map(({ replaces }) => replaces?.name),
        [connection],
      );
    });

  it("offers to update its connection when a new file overrides the one that it came from", async () => {
    const { servers } = await openWindow().offer({ ...ACCEPTED_FILES, ".env.local": "KAFKA_BROKERS=localhost:9095\n" });
    assert.deepEqual(
      servers.map(({ replaces }) => replaces?.name),
      ["kafka"],
    );
  });
});
