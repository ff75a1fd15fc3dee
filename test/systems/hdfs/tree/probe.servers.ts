// @needs hdfs @core

import assert from "node:assert/strict";
import { servers } from "../../../../dev/servers/shared";
import type { Session } from "../../../../src/core/contract/system";
import { expandLevel } from "../../../support/polled-level";
import { NEVER, say } from "../../../support/session";
import { Files } from "../files";
import { at, opened } from "../opened";

const TOP = "probe.servers";
const { hdfs } = servers();
const files = new Files(hdfs);

describe("a tree that follows HDFS", () => {
  let session: Session;

  before(async () => {
    session = await opened({ url: hdfs.url, user: "hadoop" });
  });

  after(async () => {
    await session?.close();
    await files.remove(TOP);
  });

  for (const filter of [undefined, "*.log"])
    it(`shows new, grown and deleted entries ${filter ? "with" : "without"} a filter`, async () => {
      const path = [TOP, filter ? "filtered" : "plain"];
      await files.write([...path, "a.log"], Buffer.from("1"));
      await files.mkdir(...path, "sub", "one");
      const level = await expandLevel(session, at(...path), filter);
      assert.deepEqual(await level.poll(), ["a.log 1 B", "sub 1 entry"]);
      // Neither changes the modification time of the directory.
      await files.append([...path, "a.log"], Buffer.from("23"));
      assert.deepEqual(await level.poll(), ["a.log 3 B", "sub 1 entry"]);
      await files.mkdir(...path, "sub", "two");
      assert.deepEqual(await level.poll(), ["a.log 3 B", "sub 2 entries"]);
      await files.remove(...path, "a.log");
      await files.write([...path, "b.log"], Buffer.from("123"));
      assert.deepEqual(await level.poll(), ["b.log 3 B", "sub 2 entries"]);
      await files.remove(...path);
      await assert.rejects(level.poll(), { code: "notFound" });
    });

  it("counts a directory again when it is expanded", async () => {
    await files.mkdir(TOP, "counted", "one");
    const { parent } = await session.children(at(TOP, "counted"), { limit: 5, withParent: true }, NEVER);
    const { nodes } = await session.children(at(TOP), { limit: 5 }, NEVER);
    assert.equal(say(parent?.detail?.[0]), "1 entry");
    assert.deepEqual(
      parent,
      nodes.find(({ label }) => label === "counted"),
    );
  });
});
