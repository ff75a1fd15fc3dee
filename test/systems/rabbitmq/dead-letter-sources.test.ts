import assert from "node:assert/strict";
import type { Api } from "../../../src/systems/rabbitmq/client/api";
import { queueIn } from "../../../src/systems/rabbitmq/client/queues";
import { matchesTopic } from "../../../src/systems/rabbitmq/client/routing";
import { findDeadLetterSources } from "../../../src/systems/rabbitmq/dead-letters/sources";
import { NEVER } from "../../support/session";

/** All keys of up to so many words. */
const combine = (words: readonly string[], length: number): string[] =>
  length
    ? ["", ...combine(words, length - 1).flatMap((rest) => words.map((word) => (rest ? `${word}.${rest}` : word)))]
    : [""];

describe("the sources of dead letters that keep their routing key", () => {
  it("include each queue that can get a key which the dead-letter queue is bound by", async () => {
    const [patterns, keys] = [combine(["a", "b", "*", "#"], 3), combine(["a", "b"], 4)];
    const bind = (source: string, key: string) => ({
      vhost: "/",
      source,
      destination: `${source} ${key}`,
      destination_type: "queue",
      routing_key: key,
    });
    const exchanges = ["work", "dead"].map((name) => ({ vhost: "/", name, type: "topic" }));
    const bindings = exchanges.flatMap(({ name }) => patterns.map((key) => bind(name, key)));
    const api = { longList: async (request: string) => (request.endsWith("bindings") ? bindings : exchanges) };
    const queues = patterns.map((key) =>
      queueIn({ vhost: "/", name: `work ${key}`, arguments: { "x-dead-letter-exchange": "dead" } }),
    );
    const sources = await findDeadLetterSources(api as unknown as Api, queues, NEVER);
    const reaches = (from: string, to: string) => sources.get(`dead ${to}`)?.includes(`work ${from}`);
    for (const key of keys) {
      const matching = patterns.filter((pattern) => matchesTopic(pattern, key));
      for (const from of matching) for (const to of matching) assert.ok(reaches(from, to), `${from} to ${to}`);
    }
    assert.deepEqual([reaches("a.*", "b.#"), reaches("#.a", "#.b"), reaches("a", "b")], [false, false, false]);
  });
});
