import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { listEnvironments } from "../../src/connections/import/environments";
import type { Profile } from "../../src/connections/profile";
import { checkProfiles } from "../../src/connections/profile-check";
import { findComposeFile } from "../../src/connections/project/compose-file";
import { planOffer } from "../../src/connections/project/offer";
import { listPortClaims } from "../../src/connections/project/port-claims";
import type { Connection, System } from "../../src/core/contract/system";
import { Consent } from "../../src/observer/consent";
import { findSystem, systems } from "../../src/systems/index";
import { ProjectStore } from "../../src/vscode/profiles/project-store";
import { Secrets } from "../../src/vscode/profiles/secrets";
import { ACCEPTED_FILES, ENVIRONMENT_FILES, LATER_FILES, SERVICE_FILES, scanProject } from "./project-files";
import eleventh from "./releases/9e43c086/stored.json";
import eighth from "./releases/31376746/stored.json";
import tenth from "./releases/be7cfd7e/stored.json";

type Recorded = typeof eighth | typeof tenth | typeof eleventh;

/** Returns a function that opens a window with the recorded state and secrets. Call it in a suite. */
function useWindow(stored: Recorded) {
  let folder: string;

  before(() => {
    folder = mkdtempSync(join(tmpdir(), "cluster-observer-upgrade-"));
    writeFileSync(join(folder, "machine-id"), stored.machineId);
  });

  after(() => rmSync(folder, { recursive: true, force: true }));

  return () => {
    const refuse = () => assert.fail("Nothing is written.");
    const state = new Map(Object.entries(stored.workspaceState));
    const store = new ProjectStore({ get: <T>(key: string) => state.get(key) as T, update: refuse });
    const entries = new Map<string, string>(Object.entries(stored.secrets));
    const storage = {
      get: async (key: string) => entries.get(key),
      store: refuse,
      delete: refuse,
      onDidChange: refuse,
    };
    const secrets = new Secrets(storage, folder, false, store);
    const { profiles, problems } = checkProfiles([{ origin: "project", value: store.profiles }], systems, {});
    assert.deepEqual(problems, []);
    const [profile = assert.fail()] = profiles;
    const connections = profiles.flatMap((one) => one.connections);
    const production = profiles.flatMap((one) => (one.production ? one.connections : []));
    const offer = async (files: Readonly<Record<string, string>>, hasEngine = false) =>
      planOffer(await scanProject(files, hasEngine), store.state, connections, secrets, production);
    return { project: store.state, profile, profiles, secrets, offer };
  };
}

const getSystem = (connection: Connection): System => findSystem(connection.system) ?? assert.fail();

/** Lists the endpoint and the password of each connection. */
const listLogins = ({ connections }: Profile, secrets: Secrets) =>
  Promise.all(
    connections.map(async (connection) => {
      const system = getSystem(connection);
      return [system.endpoint(connection.values), await secrets.get(system, connection, "password")];
    }),
  );

describe("the project's profile of 31376746", () => {
  const openWindow = useWindow(eighth);

  it("has its connections and their passwords", async () => {
    const { profile, secrets } = openWindow();
    assert.deepEqual(await listLogins(profile, secrets), [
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

describe("the project's profiles of be7cfd7e", () => {
  const openWindow = useWindow(tenth);

  it("have the connections of development and their passwords", async () => {
    const { profile, secrets } = openWindow();
    assert.deepEqual(await listLogins(profile, secrets), [
      ["localhost:6380", "cache-phrase-7"],
      ["localhost:9094", undefined],
      ["localhost:27018", "documents-phrase-7"],
      ["localhost:11212", undefined],
    ]);
  });

  it("keep the database that .env has chosen for a Compose service", () => {
    assert.equal(openWindow().profile.connections[0]?.values.url, "redis://localhost:6380/2");
  });

  it("have the other environments, with their marks and passwords", async () => {
    const { profiles, secrets } = openWindow();
    const environments: unknown[] = [];
    for (const one of profiles.slice(1))
      environments.push([
        one.name,
        one.access,
        one.color,
        Boolean(one.production),
        ...(await listLogins(one, secrets)),
      ]);
    assert.deepEqual(environments, [
      ["production", "observe", "red", true, ["cache.production.invalid:6379", "production-phrase-9"]],
      [
        "staging",
        "observe",
        "yellow",
        false,
        ["cache.staging.invalid:6379", "staging-phrase-9"],
        ["localhost:9094", undefined],
      ],
    ]);
  });

  it("know the Compose file of each service, whatever its name", () => {
    const { project, profile } = openWindow();
    assert.deepEqual(
      profile.connections.map((connection) => findComposeFile(project, connection, getSystem(connection))),
      ["/home/ada/shop/compose.yml", undefined, "/home/ada/shop/compose.yml", "/home/ada/shop/infra.yml"],
    );
  });

  it("offer no server again", async () => {
    assert.deepEqual(await openWindow().offer(ENVIRONMENT_FILES), { servers: [], unpublished: [] });
  });

  it("remember that the only environment without a profile was dismissed", async () => {
    const { project, profiles } = openWindow();
    const { candidates } = await scanProject(ENVIRONMENT_FILES);
    const missing = listEnvironments(
      candidates,
      profiles.flatMap((one) => one.connections),
      [],
    );
    assert.deepEqual(
      missing.map(({ name, key }) => [name, project.dismissed.includes(key)]),
      [["qa", true]],
    );
  });

  for (const [change, file, before, after, connection] of [
    ["a new port of a service", "compose.yml", "27018:", "27019:", "mongodb"],
    ["a new port of a service that .env refines", "compose.yml", "6380:", "6381:", "redis"],
    ["a new database in .env", ".env", "6379/2", "6379/3", "redis"],
    ["a new password", "compose.yml", "cache-phrase-7", "cache-phrase-8", "redis"],
    ["a new port in a second Compose file", "infra.yml", "11212:", "11213:", "memcached"],
  ] as const)
    it(`offer to update the connection of development after ${change}`, async () => {
      const files = { ...ENVIRONMENT_FILES, [file]: ENVIRONMENT_FILES[file]?.replace(before, after) ?? assert.fail() };
      const { servers } = await openWindow().offer(files);
      assert.deepEqual(
        servers.map(({ replaces }) => [replaces?.profile.name, replaces?.name]),
        [["shop", connection]],
      );
    });
});

describe("the project's profile of 9e43c086", () => {
  const openWindow = useWindow(eleventh);
  const file = "/home/ada/shop/compose.yml";

  it("has the connections that follow a service, and their passwords", async () => {
    const { profile, secrets } = openWindow();
    assert.deepEqual(await listLogins(profile, secrets), [
      ["cache:6379", "cache-phrase-7"],
      ["documents:27017", "documents-phrase-7"],
      ["localhost:11212", undefined],
    ]);
    assert.deepEqual(
      profile.connections.map(({ values }) => values.compose),
      [file, file, undefined],
    );
  });

  it("remembers that its fixed port has reached the usual Compose project", async () => {
    const { project, profile } = openWindow();
    const pages = profile.connections[2] ?? assert.fail();
    assert.deepEqual(await listPortClaims(11_212, pages, getSystem(pages), project, async () => []), [
      { stack: { file }, service: "pages", needsUsualProject: true },
    ]);
  });

  it("offers no server again", async () => {
    assert.deepEqual(await openWindow().offer(SERVICE_FILES, true), { servers: [], unpublished: [] });
  });
});
