// One promise for all systems: a parent stands for everything below it, and no option makes a part of an address void.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { Redis } from "ioredis";
import { kafkaClient } from "../../dev/servers/kafka-client";
import { kazooHolder } from "../../dev/servers/locks/python";
import { withCql } from "../../dev/servers/neighbours/cassandra";
import { callManagement } from "../../dev/servers/neighbours/rabbitmq-shop";
import { newTopics } from "../../dev/servers/new-topics";
import { servers } from "../../dev/servers/shared";
import { containsAddress, parseAddress, root } from "../../src/core/address";
import { english, renderAll } from "../../src/core/text";
import { runOperation } from "../../src/observer/operations/run";
import { createPlainObserver, TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { systems } from "../../src/systems";
import { Callers } from "../options/callers";
import { PLACES } from "../options/places";
import type { World } from "../options/world";
import { eventually } from "../support/eventually";
import { NEVER } from "../support/session";

/** Two rows below each of `parents`, and one beside them, whose address begins in the same way. */
interface Family {
  readonly parents: readonly string[];
  readonly below: readonly [string, string];
  /** the address of the first row */
  readonly child: string;
  readonly beside: string;
  /** Writes the rows with the system's usual client, and returns what ends that client. */
  fill(port: number): Promise<(() => unknown) | undefined>;
}

async function withRedis(port: number, write: (redis: Redis) => Promise<unknown>): Promise<undefined> {
  const redis = new Redis(port, "127.0.0.1", { db: 5 });
  await write(redis).finally(() => redis.disconnect());
}

const FAMILIES: Readonly<Record<"lag" | "locks", Readonly<Record<string, Family>>>> = {
  lag: {
    redis: {
      parents: ["redis/5/family:/", "redis/5/family:*"],
      below: ["5/family:a/g", "5/family:b/g"],
      child: "redis/5/family:a",
      beside: "5/family2:c/g",
      fill: (port) =>
        withRedis(port, async (redis) => {
          for (const key of ["family:a", "family:b", "family2:c"])
            await redis.xgroup("CREATE", key, "g", 0, "MKSTREAM");
        }),
    },
    kafka: {
      parents: ["kafka/topics/family"],
      below: ["family-a", "family-b"],
      child: "kafka/groups/family-a",
      beside: "family-c",
      async fill() {
        const admin = kafkaClient(servers().kafka.brokers).admin();
        await newTopics(admin, { topic: "family" }, { topic: "family2" });
        for (const [groupId, topic] of Object.entries({
          "family-a": "family",
          "family-b": "family",
          "family-c": "family2",
        }))
          await admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: "0" }] });
        return () => admin.disconnect();
      },
    },
    rabbitmq: {
      parents: ["rabbitmq/family", "rabbitmq/family/queues"],
      below: ["a (family)", "b (family)"],
      child: "rabbitmq/family/queues/a",
      beside: "c (family2)",
      async fill(port) {
        for (const vhost of ["family", "family2"]) await callManagement(port, "PUT", `vhosts/${vhost}`, {});
        for (const queue of ["family/a", "family/b", "family2/c", "%2F/a"])
          await callManagement(port, "PUT", `queues/${queue}`, { durable: true });
      },
    },
  },
  locks: {
    redis: {
      parents: ["redis/5/lock:family:/", "redis/5/lock:family:*", "redis/5/lock:f*y:[ab]"],
      below: ["lock:family:a", "lock:family:b"],
      child: "redis/5/lock:family:a",
      beside: "lock:family2:c",
      fill: (port) =>
        withRedis(port, async (redis) => {
          for (const key of ["family:a", "family:b", "family2:c"])
            await redis.set(`lock:${key}`, randomUUID(), "EX", 3_600);
        }),
    },
    zookeeper: {
      parents: ["zookeeper/family", "zookeeper/family/", "zookeeper/family/*", "zookeeper/f*y"],
      below: ["/family/a", "/family/orders/b"],
      child: "zookeeper/family/a",
      beside: "/family2/c",
      async fill(port) {
        const kazoo = await kazooHolder(port);
        for (const path of ["/family/a", "/family/orders/b", "/family2/c"])
          await kazoo.ask(path, "take", "Lock", path, "w");
        return () => kazoo.kill();
      },
    },
    cassandra: {
      parents: ["cassandra/family/leases/p"],
      below: ["family.leases/p/a", "family.leases/p/b"],
      child: "cassandra/family/leases/p/a",
      beside: "family.leases/p2/c",
      fill: (port) =>
        withCql(port, async (client) => {
          for (const statement of [
            "CREATE KEYSPACE family WITH replication = {'class':'SimpleStrategy','replication_factor':1}",
            "CREATE TABLE family.leases (app text, job text, owner text, note text, PRIMARY KEY (app, job))",
            "CREATE TABLE family.shards (shard text, item text, owner text static, PRIMARY KEY (shard, item))",
            ...["'p', 'a'", "'p', 'b'", "'p2', 'c'"].map(
              (key) => `INSERT INTO family.leases (app, job, owner) VALUES (${key}, 'w') IF NOT EXISTS USING TTL 3600`,
            ),
            "INSERT INTO family.leases (app, job, note) VALUES ('old', 'released', 'its owner has expired')",
            "INSERT INTO family.leases (app, job, owner) VALUES ('old', 'leaked', 'w')",
            "UPDATE family.leases USING TTL 3600 SET note = 'expires' WHERE app = 'old' AND job = 'leaked'",
            "INSERT INTO family.shards (shard, owner) VALUES ('s1', 'w') USING TTL 3600",
          ])
            await client.execute(statement);
          return undefined;
        }),
    },
  },
};

const CONVENTIONS = { "family.leases/*": "hash holder:owner", "family.shards/*": "hash holder:owner" };
const OPTIONS = { lag: "groups", locks: "patterns" } as const;

export function describeAddresses(getWorld: () => World): void {
  const stops: (() => unknown)[] = [];
  let callers: Callers;
  const findConnection = (system: string) =>
    (getWorld().profiles[0] as { connections: { system: string }[] }).connections.find((one) => one.system === system);

  before(async () => {
    const connections = systems.map(({ id }) => ({
      ...findConnection(id),
      ...(id === "cassandra" && { locks: { conventions: CONVENTIONS } }),
    }));
    callers = new Callers({ ...getWorld(), profiles: [{ name: "all", connections }] });
    for (const families of Object.values(FAMILIES))
      for (const [system, { fill }] of Object.entries(families)) {
        const stop = await fill(Number(/:(\d{4,5})\b/.exec(JSON.stringify(findConnection(system)))?.[1]));
        if (stop) stops.push(stop);
      }
  });
  after(() => Promise.all([callers?.observer.dispose(), ...stops.map((stop) => stop())]));

  for (const { id, offers } of systems) {
    it(`searches everything below a parent, and nothing else, in ${id}`, async () => {
      const paths = (PLACES[id] ?? []).flatMap(({ path, isLarge }) => (isLarge || /\*|groups/.test(path) ? [] : path));
      const toAddress = (link: string) => parseAddress(link.replaceAll("%22", "")) ?? assert.fail(link);
      const found = new Map<string, ReturnType<typeof toAddress>[]>();
      for (const path of paths) {
        const { items, notices } = await callers.operate("search", path, { limit: 1_000 });
        // The address of a record opens its partition, and says so.
        if (/^kafka.*\/0\/1$/.test(path) && /partition/.test(notices.join())) continue;
        found.set(
          path,
          items.map((hit) => toAddress((hit as { uri: string }).uri)),
        );
      }
      assert.ok([...found.values()].flat().length > 0);
      for (const [path, hits] of found) {
        const place = toAddress(callers.toLink(path));
        assert.deepEqual(
          hits.filter((hit) => !containsAddress(place, hit)),
          [],
          path,
        );
        const inner = [...found].filter(([other]) => containsAddress(place, toAddress(callers.toLink(other))));
        const lost = inner
          .flatMap(([, own]) => own)
          .filter((hit) => !hits.some((outer) => containsAddress(outer, hit)));
        assert.deepEqual(lost, [], path);
      }
    });

    for (const feature of ["lag", "locks"] as const) {
      if (!offers?.[feature]) continue;
      const getFamily = () => FAMILIES[feature][id] ?? assert.fail(`${id} needs a family.`);
      const ask = (path: string, ...names: string[]) =>
        callers.operate(feature, path, names.length ? { [OPTIONS[feature]]: names } : {});

      it(`takes a parent for the ${feature} below it in ${id}`, async () => {
        const { parents, below, beside } = getFamily();
        await eventually(async () => assert.ok((await ask(id)).items.includes(beside)));
        for (const parent of parents) assert.deepEqual((await ask(parent)).items.toSorted(), below, parent);
      });

      it(`selects ${feature} within the address in ${id}, and says if that leaves nothing`, async () => {
        const { parents, below, child, beside } = getFamily();
        for (const [path, outside] of [
          ...parents.map((parent) => [parent, beside] as const),
          [child, below[1]] as const,
        ]) {
          assert.deepEqual((await ask(path, below[0])).items, [below[0]], path);
          const { items, notices } = await ask(path, outside);
          assert.deepEqual(items, [], path);
          assert.match(notices.join(), /not at this address|No lock that was found matches/, path);
        }
      });
    }
  }

  it("suggests the ID of a stream's group that is named alone", async () => {
    const { notices } = await callers.operate("lag", "redis/5/family:/", { groups: ["g"] });
    assert.match(notices.join(), /whole ID, such as “5\/family/);
  });

  it("names a queue as its virtual host does", async () => {
    assert.deepEqual((await callers.operate("lag", "rabbitmq/family", { groups: ["a"] })).items, ["a (family)"]);
  });

  it("judges a lease in Cassandra by its holder's column, whatever else its row or partition has", async () => {
    // The earlier tests have sampled them often. A time to live in whole seconds must not pass for renewals.
    const { locks } = await runOperation(
      callers.observer,
      TEXT_ADDRESSES,
      "locks",
      callers.toLink("cassandra/family"),
      {},
    );
    assert.deepEqual(locks.map(({ name, state }) => `${name} ${state}`).sort(), [
      "family.leases/old/leaked leaked",
      "family.leases/old/released free",
      "family.leases/p/a held",
      "family.leases/p/b held",
      "family.leases/p2/c held",
      "family.shards/s1 held",
    ]);
  });

  it("says “none found” of locks only after looking, in each system", async () => {
    assert.match((await callers.operate("locks", "cassandra/shop", {})).notices.join(), /none was scanned/);
    // The scenario of baselines has left a znode that may not be read.
    const expected: Record<string, RegExp> = { cassandra: /^not set up$/, zookeeper: /not fully checked$/ };
    // Each has a lock by now, and no profile says where.
    for (const { id } of systems.filter(({ offers }) => offers?.locks)) {
      const connections = [{ ...findConnection(id), ...(id === "redis" && { allowTrace: true }) }];
      const observer = createPlainObserver({ profiles: [{ name: "one", connections }], timeoutMs: 300_000 });
      try {
        const { trouble } = await observer.monitors();
        await observer.check(root("one", id), NEVER);
        trouble.setPolled(["one"]);
        await eventually(async () => {
          const { words, gaps } =
            trouble.summarize("one", true).find(({ topic }) => topic === "locks") ?? assert.fail();
          assert.match(
            renderAll(words, english()) ?? "",
            expected[id] ?? /OK|leaked|held long/,
            `${id}: ${renderAll(gaps, english())}`,
          );
        });
      } finally {
        await observer.dispose();
      }
    }
  });
}
