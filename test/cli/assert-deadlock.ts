import assert from "node:assert/strict";
import { formatAddress, splitUri } from "../../src/core/address";
import { runOperation } from "../../src/observer/operations/run";
import { createPlainObserver } from "../../src/observer/plain-host";
import { runMain } from "./run-main";

/** Asserts what the command line and agents get for a ZooKeeper with one deadlock below `path`, among clients a, b and c. */
export async function assertDeadlockReported(port: number, path: string): Promise<void> {
  const run = (...flags: string[]) =>
    runMain([
      "locks",
      `zookeeper://127.0.0.1:${port}${path}`,
      "--timeout",
      "5m",
      "--check",
      "--ignore",
      "lock-held-long",
      ...flags,
    ]);
  const plain = await run();
  assert.equal(plain.code, 4, plain.stderr);
  assert.match(plain.stdout, /lock-deadlock \(probable\).* a holds /s);
  assert.match(plain.stderr, /3 locks need attention/);
  const strict = await run("--strict", "--json");
  assert.deepEqual([strict.code, JSON.parse(strict.stdout).findings.length], [4, 1]);
  const accepted = await run("--ignore", `lock-deadlock:${path}/y`);
  assert.equal(accepted.code, 0);
  assert.doesNotMatch(accepted.stdout + accepted.stderr, /lock-deadlock|no problems/);
  assert.equal((await run("--record", "--for", "1s")).code, 2);

  const connections = [{ system: "zookeeper", servers: [`127.0.0.1:${port}`] }];
  const observer = createPlainObserver({
    profiles: [{ name: "p", agents: { mask: ["card"] }, connections }],
    environment: {},
    timeoutMs: 300_000,
  });
  const agent = { toLink: formatAddress, toParts: splitUri, isAgent: true };
  const { findings = [] } = await runOperation(observer, agent, "locks", `cluster://p/zookeeper${path}`, {}).finally(
    () => observer.dispose(),
  );
  const [{ text, clients } = assert.fail()] = findings;
  assert.ok(text.includes(`${clients[0]} holds ${path}/x`), text);
  assert.deepEqual(clients.toSorted(), ["a", "b", "c"]);
}
