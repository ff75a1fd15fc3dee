// The projects of the recorded profiles. The fixtures of releases depend on them, so they must not change.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { ScanResult } from "../../src/connections/import/scan";
import { scan } from "../../src/connections/import/scan";
import type { Values } from "../../src/core/contract/system";
import { parseConnectionString } from "../../src/systems/connection-strings";
import { systems } from "../../src/systems/index";
import { fromClientProperties } from "../../src/systems/kafka/connection-string/client-properties";
import { NEVER } from "../support/session";

type Files = Readonly<Record<string, string>>;

const COMPOSE = `services:
  cache:
    image: redis:7
    command: redis-server --requirepass cache-phrase-7
    ports: ["6380:6379"]
  documents:
    image: mongo:7
    environment: { MONGO_INITDB_ROOT_USERNAME: ada, MONGO_INITDB_ROOT_PASSWORD: documents-phrase-7 }
    ports: ["27018:27017"]
`;

/** The user has connected to these servers. */
export const ACCEPTED_FILES: Files = { "compose.yml": COMPOSE, ".env": "KAFKA_BROKERS=localhost:9094\n" };

/** Then two services were added, one without a published port, and the user has dismissed both. */
export const LATER_FILES: Files = {
  ...ACCEPTED_FILES,
  "compose.yml": `${COMPOSE}  pages: { image: memcached, ports: ["11212:11211"] }\n  broker: { image: "rabbitmq:4-management" }\n`,
};

/**
 * A project with other environments. The user has connected to development, staging and production, but not to QA.
 * `.env` refines the service `cache`, and only its content shows that `infra.yml` is a Compose file.
 */
export const ENVIRONMENT_FILES: Files = {
  "compose.yml": COMPOSE,
  "infra.yml": 'services:\n  pages: { image: memcached, ports: ["11212:11211"] }\n',
  ".env": "REDIS_URL=redis://cache:6379/2\nKAFKA_BROKERS=localhost:9094\n",
  ".env.staging": "REDIS_URL=rediss://:staging-phrase-9@cache.staging.invalid:6379\nKAFKA_BROKERS=localhost:9094\n",
  ".env.production": "REDIS_URL=rediss://shop:production-phrase-9@cache.production.invalid:6379\n",
  ".env.qa": "REDIS_URL=redis://cache.qa.invalid:6379\n",
};

/** A project whose services have a random port, no port, and a fixed one. The user has connected to all of them. */
export const SERVICE_FILES: Files = {
  "compose.yml": `services:
  cache: { image: "redis:7", command: redis-server --requirepass cache-phrase-7, ports: ["6379"] }
  documents:
    image: mongo:7
    environment: { MONGO_INITDB_ROOT_USERNAME: ada, MONGO_INITDB_ROOT_PASSWORD: documents-phrase-7 }
  pages: { image: memcached, ports: ["11212:11211"] }
`,
};

/** Scans the files as if they were in the recorded workspace, since a project's state has their absolute paths. */
export async function scanProject(files: Files, hasEngine = false): Promise<ScanResult> {
  const root = mkdtempSync(join(tmpdir(), "cluster-observer-upgrade-"));
  const relocate = <T extends { readonly file: string }>(one: T): T => ({
    ...one,
    file: `/home/ada/shop/${basename(one.file)}`,
  });
  const relocateStack = (values: Values): Values =>
    values.compose ? { ...values, compose: `/home/ada/shop/${basename(String(values.compose))}` } : values;
  try {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(root, name), content);
    const set = { root, isChosen: false, files: Object.keys(files).map((name) => join(root, name)) };
    const host = { systems, env: {}, parseConnectionString, fromClientProperties, isInDevContainer: false, hasEngine };
    const { candidates, skipped, ports } = await scan([set], host, NEVER);
    return {
      candidates: candidates.map((one) => ({
        ...one,
        values: relocateStack(one.values),
        resolved: relocateStack(one.resolved),
        sources: one.sources.map(relocate),
      })),
      skipped: skipped.map(relocate),
      ports: ports.map(relocate),
    };
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}
