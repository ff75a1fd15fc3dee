// @needs nothing @gate

import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import manifest from "../../package.json";
import { writeLauncher } from "../../src/agents/bridge/launcher";
import { findWindowsFolder, readWindowFiles } from "../../src/agents/bridge/window-files";
import { hasConsent } from "../../src/connections/consent";
import type { Container } from "../../src/connections/containers/container";
import { RelayConsent } from "../../src/connections/containers/relay-consent";
import { checkProfiles } from "../../src/connections/profile-check";
import { securityOf } from "../../src/connections/secret-keys";
import {
  CONSENT_KEY,
  HAS_CONNECTED_KEY,
  LAST_PROFILE_KEY,
  LAST_RESULT_KEY,
  LOCK_HOLDS_KEY,
  MARK_OFFERED_KEY,
  PROFILER_CONFIRMED_KEY,
  RELAY_ANSWERS_KEY,
  watchesKey,
} from "../../src/connections/stored";
import { child, parseAddress, root, segment } from "../../src/core/address";
import type { Field, System } from "../../src/core/contract/system";
import { verbatim } from "../../src/core/text";
import { readLastResult } from "../../src/features/changes/runs/last-result";
import type { Subscription } from "../../src/features/subscription";
import { Consent } from "../../src/observer/consent";
import { StoredHolds } from "../../src/observer/monitors/stored-holds";
import { systems } from "../../src/systems/index";
import { KeptFields } from "../../src/vscode/panels/frame/kept-fields";
import { keptChoices, keptSearch } from "../../src/vscode/panels/frame/messages";
import { Watches } from "../../src/vscode/panels/frame/watches";
import { Secrets } from "../../src/vscode/profiles/secrets";
import { ExpandedRows } from "../../src/vscode/tree/expanded-rows";
import second from "./releases/2d283405/stored.json";
import eleventh from "./releases/9e43c086/stored.json";
import fourth from "./releases/74dac142/stored.json";
import first from "./releases/163ce28/stored.json";
import sixth from "./releases/5075f3ba/stored.json";
import seventh from "./releases/a87cd2b1/stored.json";
import tenth from "./releases/be7cfd7e/stored.json";
import third from "./releases/e4db4f64/stored.json";
import fifth from "./releases/e8ff8c8a/stored.json";

const labels = { label: verbatim("New"), help: verbatim("New") };
const NEW_FIELDS: readonly Field[] = [
  { ...labels, name: "newFlag", type: "boolean", fallback: true },
  { ...labels, name: "new.port", type: "number", fallback: 22 },
];
const futureSystems = systems.map((system) => ({ ...system, fields: [...system.fields, ...NEW_FIELDS] }));

function load(settings: object, origin: string, known: readonly System[] = systems) {
  assert.ok(origin === "user" || origin === "workspace");
  const value = [{ name: "shop", connections: [settings] }];
  const { profiles, problems } = checkProfiles([{ origin, value }], known, first.env);
  assert.deepEqual(problems, []);
  const connection = profiles[0]?.connections[0];
  const system = known.find(({ id }) => id === connection?.system);
  assert.ok(connection && system);
  return { connection, system };
}

function loadWatches(feature: string, state: Readonly<Record<string, unknown>>) {
  const subscription: Partial<Subscription<never>> = { setVisibleRows: () => {} };
  const watches = new Watches<never, unknown, unknown>({
    key: watchesKey(feature),
    kind: { readTold: (value) => value, noticeOf: () => undefined },
    memento: { keys: () => [], get: <T>(key: string) => state[key] as T, update: async () => {} },
    intervalMs: () => 1_000,
    subscribe: () => subscription as Subscription<never>,
    rowsOf: () => new Map(),
    notify: () => {},
  });
  return watches.all.map(({ id, told }) => [id, told]);
}

describe("an upgrade", () => {
  let folder: string;

  before(() => {
    folder = mkdtempSync(join(tmpdir(), "cluster-observer-upgrade-"));
    writeFileSync(join(folder, "machine-id"), second.machineId);
  });

  after(() => rmSync(folder, { recursive: true, force: true }));

  function storageWith(...keys: readonly string[]) {
    const entries = new Map(keys.map((key) => [key, "old"]));
    return {
      entries,
      get: async (key: string) => entries.get(key),
      store: async (key: string, value: string) => void entries.set(key, value),
      delete: async (key: string) => void entries.delete(key),
      onDidChange: () => ({ dispose: () => {} }),
    };
  }

  for (const [release, stored] of [
    ["163ce28", first],
    ["2d283405", second],
    ["e4db4f64", { ...third, panel: third.panels.lag }],
    ["74dac142", { ...fourth, panel: fourth.panels.lag }],
    // It has no other watches, panels or addresses than the release before it.
    ["e8ff8c8a", { ...fourth, panel: fourth.panels.lag, connections: fifth.connections }],
  ] as const) {
    describe(`from ${release}`, () => {
      for (const [when, known] of [
        ["today", systems],
        ["after fields with defaults are added", futureSystems],
      ] as const) {
        it(`keeps consent ${when}`, () => {
          assert.equal(CONSENT_KEY, "allowedConnections");
          for (const { settings, fingerprint } of stored.connections) {
            const { connection, system } = load(settings, "workspace", known);
            assert.ok(hasConsent([fingerprint], connection, system.fields), JSON.stringify(settings));
          }
        });

        it(`finds the secrets that are safe to use ${when}`, async () => {
          for (const { settings, secrets } of stored.connections) {
            for (const { origin, field, key } of secrets) {
              const { connection, system } = load(settings, origin, known);
              const isSafe = stored !== first || securityOf(system, connection.values) === "TLS";
              const found = await new Secrets(storageWith(key), folder, false).get(system, connection, field);
              assert.equal(found, isSafe ? "old" : undefined, key);
            }
          }
        });
      }

      it("gives no consent or token to a connection that sets a newer field", async () => {
        const [hdfs] = stored.connections;
        assert.ok(hdfs);
        const secrets = new Secrets(storageWith(...hdfs.secrets.map(({ key }) => key)), folder, false);
        for (const change of [{ allowHttpDataNodes: true }, { newFlag: false }, { new: { port: 23 } }]) {
          const { connection, system } = load({ ...hdfs.settings, ...change }, "workspace", futureSystems);
          assert.ok(!hasConsent([hdfs.fingerprint], connection, system.fields));
          assert.equal(await secrets.get(system, connection, "token"), undefined);
        }
      });

      it("keeps watches", () => {
        assert.deepEqual(loadWatches("lag", stored.workspaceState), [
          ["billing", "STALLED"],
          ["a](b", undefined],
        ]);
        assert.deepEqual(loadWatches("locks", stored.workspaceState), [
          ["lock:1", "held worker-1"],
          [segment("a](b"), undefined],
        ]);
      });

      it("restores panels", () => {
        assert.deepEqual(keptChoices(stored.panel), stored.panel.choices);
      });

      it("reads addresses", () => {
        for (const { address, hex } of stored.addresses)
          assert.deepEqual(
            parseAddress(address)?.path,
            child(root("shop", "redis"), "0", Buffer.from(hex, "hex")).path,
          );
      });
    });
  }

  for (const [release, stored, searchCount] of [
    ["e4db4f64", third, 2],
    ["74dac142", fourth, 3],
  ] as const) {
    describe(`from ${release}`, () => {
      it("keeps the watches of health", () => {
        assert.deepEqual(loadWatches("health", stored.workspaceState), [["kafka", "degraded"]]);
      });

      it("restores a panel of each kind", () => {
        for (const state of Object.values(stored.panels)) assert.deepEqual(keptChoices(state), state.choices);
      });

      it("restores the searches among the favorites", () => {
        const searches = stored.globalState.favorites.flatMap(({ search }) => search ?? []);
        assert.equal(searches.length, searchCount);
        assert.deepEqual(searches.map(keptSearch), searches);
      });
    });
  }

  describe("from 74dac142", () => {
    it("keeps the consent for agents", () => {
      const [profile = assert.fail()] = checkProfiles(
        [{ origin: "workspace", value: [fourth.profile] }],
        systems,
        {},
      ).profiles;
      const consent = new Consent(
        {
          load: () => fourth.workspaceState[CONSENT_KEY],
          store: async () => {},
          ask: async () => false,
        },
        () => false,
      );
      assert.ok(profile.connections.every((connection) => consent.isAllowed(connection)));
      consent.assertAgentsAllowed(profile);
    });

    it("remembers since when a lock is held, and that marks were offered", () => {
      const holds = new StoredHolds(
        { load: () => fourth.globalState[LOCK_HOLDS_KEY], store: async () => {} },
        { maxHolds: 1, minAgeMs: 0 },
        assert.ifError,
      );
      assert.equal(holds.recall(fourth.hold), fourth.hold.since);
      assert.ok(fourth.globalState[MARK_OFFERED_KEY] && fourth.workspaceState[MARK_OFFERED_KEY]);
    });

    it("finds a window that still runs the old version", async () => {
      const path = join(folder, "window.json");
      writeFileSync(path, JSON.stringify(fourth.window.content), { mode: 0o600 });
      assert.deepEqual(await readWindowFiles(folder), [{ ...fourth.window.content, path }]);
      assert.ok(findWindowsFolder({}).endsWith(join(...fourth.window.folder)));
    });

    it("writes the launcher that agents are configured to start", async () => {
      for (const platform of ["linux", "win32"] as const) {
        await writeLauncher(join(folder, platform), "node", "cli.js", platform);
        assert.deepEqual(readdirSync(join(folder, platform)), fourth.launchers[platform]);
      }
    });
  });

  it("keeps the expanded rows of 5075f3ba, and its consent to the profiler", () => {
    const state = new Map(Object.entries(sixth.workspaceState));
    const rows = new ExpandedRows({ get: <T>(key: string) => state.get(key) as T, update: async () => {} }, "redis");
    assert.deepEqual(rows.listRestored(), sixth.workspaceState["redis.expandedRows"]);
    assert.ok(sixth.globalState[PROFILER_CONFIRMED_KEY]);
  });

  describe("from a87cd2b1", () => {
    it("restores a page of each kind, with its tab, columns, order and query", () => {
      const kinds = seventh.pages.map(({ tab }) => `onWebviewPanel:clusterObserver.${tab.kind}`);
      assert.deepEqual(
        kinds.filter((kind) => !manifest.activationEvents.includes(kind)),
        [],
      );
      for (const state of seventh.pages) assert.deepEqual(keptChoices(state), state.choices);
    });

    it("keeps the columns that were chosen for a page", () => {
      const state = new Map(Object.entries(seventh.workspaceState));
      const memento = { get: <T>(key: string) => state.get(key) as T, update: async () => {} };
      assert.deepEqual(new KeptFields(memento, "entries cluster://shop/redis/0/cart").read(), ["product", "quantity"]);
    });

    it("reads the last result of Changes whole", () => {
      assert.deepEqual(readLastResult(seventh.workspaceState[LAST_RESULT_KEY]), seventh.workspaceState.lastResult);
    });
  });

  it("has the profile of the last Go to, and that be7cfd7e has connected, under the same keys", () => {
    assert.deepEqual([tenth.workspaceState[LAST_PROFILE_KEY], tenth.workspaceState[HAS_CONNECTED_KEY]], ["shop", true]);
  });

  it("keeps the IDs under which VS Code stores the extension's data and its open tabs", () => {
    assert.equal(`${manifest.publisher}.${manifest.name}`, "cluster-observer.cluster-observer");
    const editors = manifest.contributes.customEditors.map(({ viewType }) => viewType);
    for (const id of ["clusterObserver.data", "clusterObserver.table"]) assert.ok(editors.includes(id), id);
  });

  describe("from 9e43c086", () => {
    it("keeps the answers about relays, and does not ask again", async () => {
      const refuse = () => assert.fail("The answer is stored.");
      const relays = new RelayConsent({
        load: () => eleventh.globalState[RELAY_ANSWERS_KEY],
        store: refuse,
        ask: refuse,
      });
      const plain = {
        id: "1",
        name: "cache",
        image: "redis",
        state: "running",
        createdAt: 0,
        ports: [],
        networks: [],
      } as const;
      const service = { project: "shop", service: "cache", files: [], isOneOff: false, isFurtherReplica: false };
      const containers: readonly Container[] = [
        { ...plain, name: "shop-cache-1", compose: { ...service, folder: "/home/ada/shop" } },
        { ...plain, test: { tool: "Testcontainers", id: "2" } },
        plain,
      ];
      assert.deepEqual(await Promise.all(containers.map((one) => relays.request(one))), [true, false, true]);
    });

    it("keeps the consent and the secrets of connections that follow a service, only for their stack", async () => {
      const ownFolder = mkdtempSync(join(folder, "storage-"));
      writeFileSync(join(ownFolder, "machine-id"), eleventh.machineId);
      for (const { settings, fingerprint, secrets } of eleventh.connections)
        for (const [compose, isKnown] of [
          [settings.compose, true],
          ["other.yml", false],
        ] as const) {
          const shared = load({ ...settings, compose }, "workspace");
          assert.equal(hasConsent([fingerprint], shared.connection, shared.system.fields), isKnown);
          for (const { origin, field, key } of secrets) {
            const { connection, system } = load({ ...settings, compose }, origin);
            const found = await new Secrets(storageWith(key), ownFolder, false).get(system, connection, field);
            assert.equal(found, isKnown ? "old" : undefined, key);
          }
        }
    });
  });

  it("merges the watches that both releases stored for one lock", () => {
    const both = [first, second].flatMap(({ workspaceState }) => workspaceState["locks.watches"]);
    assert.deepEqual(loadWatches("locks", { "locks.watches": both }), loadWatches("locks", second.workspaceState));
  });

  describe("with a password that 163ce28 stored", () => {
    const { settings, secrets } =
      first.connections.find((one) => one.settings.url === "redis://cache/2") ?? assert.fail();
    const renamed = { ...settings, url: "rediss://cache", serverName: "other" };

    interface Change {
      readonly origin?: string;
      readonly written?: object;
      readonly isRemote?: boolean;
      readonly storageFolder?: string;
    }

    /** Sets or clears the password, and returns whether that deleted the old entry. */
    async function deletes(password: string | undefined, change: Change = {}): Promise<boolean> {
      const { origin = "user", written = settings, isRemote = false, storageFolder = folder } = change;
      const own = secrets.find((one) => one.origin === origin && one.field === "password") ?? assert.fail();
      const storage = storageWith(...secrets.map(({ key }) => key));
      const { connection, system } = load(written, origin);
      await new Secrets(storage, storageFolder, isRemote).set(system, connection, "password", password);
      for (const other of secrets) assert.ok(other === own || storage.entries.has(other.key), other.key);
      return !storage.entries.has(own.key);
    }

    it("deletes it when a new password replaces it", async () => {
      assert.ok(await deletes("new"));
    });

    it("deletes it with the password that replaced it in 2d283405", async () => {
      const keys = [first, second].map(
        ({ connections }) =>
          connections.find((one) => one.settings.url === settings.url)?.secrets[0]?.key ?? assert.fail(),
      );
      const storage = storageWith(...keys);
      const { connection, system } = load(settings, "user");
      await new Secrets(storage, folder, false).set(system, connection, "password", undefined);
      assert.equal(storage.entries.size, 0);
    });

    it("deletes that of a workspace connection without TLS, which nothing can read", async () => {
      assert.ok(await deletes(undefined, { origin: "workspace", isRemote: true }));
    });

    it("keeps it while a TLS connection in another window could read it", async () => {
      assert.ok(!(await deletes(undefined)));
      assert.ok(!(await deletes("new", { isRemote: true })));
      assert.ok(!(await deletes("new", { written: renamed })));
      assert.ok(!(await deletes("new", { storageFolder: join(folder, "machine-id", "unwritable") })));
    });
  });
});
