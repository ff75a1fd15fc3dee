import assert from "node:assert/strict";
import { formatTarget } from "../../../src/connections/import/describe";
import { preselect } from "../../../src/connections/import/preselect";
import type { Connection } from "../../../src/core/contract/system";
import { importProject } from "./project";

const COMPOSE = 'services:\n  cache:\n    image: redis:7\n    ports: ["6379:6379"]\n';

describe("the connections that an import selects at first", () => {
  it("are those on this machine", async () => {
    const lines = [
      "REDIS_URL=redis://:pw@localhost:6379/2",
      "KAFKA_BROKERS=127.0.0.1:9092,[::1]:9093",
      "WEBHDFS=http://localhost:9870",
      "MONGO_URL=mongodb://localhost:27017,localhost:27018/shop",
    ];
    const { candidates } = await importProject({ ".env": lines.join("\n") });
    assert.equal(candidates.length, lines.length);
    assert.deepEqual(preselect(candidates, []), candidates);
  });

  it("name no other server, and use nothing of the user's", async () => {
    for (const content of [
      "REDIS_URL=redis://cache.example.com",
      "REDIS_URL=redis://localhost.example.com",
      "MONGO_URL=mongodb://localhost:27017,db.example.com/shop",
      "KAFKA_BROKERS=localhost:9092,kafka.example.com:9092",
      "KAFKA_BROKERS=localhost:9092\nSCHEMA_REGISTRY_URL=https://registry.example.com",
      "KAFKA_BROKERS=localhost:9092\nKAFKA_SECURITY_PROTOCOL=SSL\nKAFKA_SSL_KEYSTORE_LOCATION=me.jks",
      "REDIS_HOST=localhost\nREDIS_PASSWORD=${SECRET}",
    ]) {
      const { candidates } = await importProject({ ".env": content }, { SECRET: "mine" });
      assert.deepEqual([candidates.length, preselect(candidates, [])], [1, []], content);
    }
  });

  it("have each server once, with the most details, unless it is already imported", async () => {
    const { candidates } = await importProject({ "compose.yaml": COMPOSE, "z.env": "REDIS_URL=redis://127.0.0.1/2" });
    assert.equal(candidates.length, 2);
    const selected = preselect(candidates, []);
    assert.deepEqual(selected.map(formatTarget), ["redis://127.0.0.1:6379/2"]);
    const profile = { id: "shop", name: "shop", access: "observe" } as const;
    const existing = selected.map(
      ({ resolved }): Connection => ({ profile, name: "redis", system: "redis", values: resolved }),
    );
    assert.deepEqual(preselect(candidates, existing), []);
  });
});
