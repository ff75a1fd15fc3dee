import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { ownedPorts } from "../../dev/servers/port-blocks";

async function take(ports: AsyncGenerator<number, void>, count: number) {
  const results = await Promise.all(Array.from({ length: count }, () => ports.next()));
  return results.flatMap(({ value }) => value ?? []);
}

describe("ports for servers", () => {
  it("differ between two owners that start at the same block and bind none of them", async () => {
    const taken = await Promise.all([take(ownedPorts(7), 120), take(ownedPorts(7), 120)]);
    assert.equal(new Set(taken.flat()).size, 240);
  });

  it("skip a port that another program uses", async () => {
    const ports = ownedPorts();
    const [first = 0] = await take(ports, 1);
    const other = createServer().listen(first + 1, "127.0.0.1");
    // If listening fails, the port is in use, too.
    await once(other, "listening").catch(() => {});
    const [second] = await take(ports, 1).finally(() => other.close());
    assert.ok(second && second !== first && second !== first + 1, `${first}, ${second}`);
  });
});
