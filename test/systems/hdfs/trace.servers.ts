// @needs hdfs @gate @exclusive

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { servers } from "../../../dev/servers/shared";
import { dfsOf } from "../../../dev/servers/toolbox/toolbox";
import type { Node, Session } from "../../../src/core/contract/system";
import { expandLevel } from "../../support/polled-level";
import { NEVER, readForEditor } from "../../support/session";
import { Files } from "./files";
import { at, withSession } from "./opened";

const TOP = "trace.servers";
const USER = "trace_auditor";
const { hdfs } = servers();
const files = new Files(hdfs);

/** What the audit log says that our user did. */
function commands(): string[] {
  const lines = readFileSync(join(hdfs.dir, "hdfs-audit.log"), "utf8").split("\n");
  return lines.filter((line) => line.includes(`ugi=${USER} `)).map((line) => /cmd=(\S+)/.exec(line)?.[1] ?? line);
}

/** The number of the last change of the whole file system. */
async function lastChange(): Promise<string> {
  const bean = "Hadoop:service=NameNode,name=NameNodeInfo::JournalTransactionInfo";
  const { beans } = (await (await fetch(`${hdfs.url}/jmx?get=${bean}`)).json()) as {
    beans: { JournalTransactionInfo: string }[];
  };
  const { LastAppliedOrWrittenTxId } = JSON.parse(beans[0]?.JournalTransactionInfo ?? "{}") as Record<string, string>;
  assert.ok(LastAppliedOrWrittenTxId);
  return LastAppliedOrWrittenTxId;
}

async function lookAtAll(session: Session, node: Node, read: boolean): Promise<void> {
  await session.find(node.address, NEVER);
  await session.describe(node.address, NEVER);
  if (node.readable && read) await session.read(node.address, { offset: 0, length: 100 }, NEVER);
  if (!node.expandable) return;
  await session.children(node.address, { limit: 2, filter: "*e*" }, NEVER);
  await (await expandLevel(session, node.address)).poll();
  let cursor: string | undefined;
  do {
    const page = await session.children(node.address, { limit: 2, cursor }, NEVER);
    for (const child of page.nodes) await lookAtAll(session, child, read);
    cursor = page.next;
  } while (cursor);
}

describe("looking at HDFS", () => {
  before(async () => {
    await files.write([TOP, "one"], Buffer.from("1"));
    await files.write([TOP, "two"], Buffer.from("2"));
    await files.write([TOP, "deep", "three"], Buffer.from("3"));
    await files.mkdir(TOP, "deep", "empty");
    await files.set("SETACL", [TOP, "two"], { aclspec: "user::rw-,user:li:r--,group::r--,mask::r--,other::r--" });
  });

  after(() => files.remove(TOP));

  it("changes nothing: not one edit of the NameNode, not even a time of access", async () => {
    // So old that any access would be noted.
    await files.set("SETTIMES", [TOP, "one"], { accesstime: "1000000000000", modificationtime: "1000000000000" });
    const before = await dfsOf(hdfs, ["-ls", "-R", `/${TOP}`]);
    const change = await lastChange();
    await withSession({ url: hdfs.url, user: USER }, {}, async (session) => {
      await session.check(NEVER);
      const top = await session.find(at(TOP), NEVER);
      assert.ok(top);
      await lookAtAll(session, top, false);
    });
    assert.equal(await lastChange(), change);
    assert.equal(await dfsOf(hdfs, ["-ls", "-R", `/${TOP}`]), before);
  });

  it("probes by the last transaction ID, without a line in the audit log", () =>
    withSession({ url: hdfs.url, user: USER }, { timeout: 600_000 }, async (session) => {
      const level = await expandLevel(session, at(TOP));
      const seen = commands().length;
      assert.equal(typeof (await level.probe()), "object");
      assert.equal(commands().length, seen);
    }));

  it("tells the editor of a changed file by its status, which is requested only after a transaction", () =>
    withSession({ url: hdfs.url, user: USER }, { timeout: 600_000 }, async (session) => {
      const path = [TOP, "visible"];
      const readRevision = async () => (await session.status?.(at(...path), NEVER))?.revision;
      await files.write(path, Buffer.from("one"), { permission: "644", replication: "1" });
      const { header, rereading, revision } = await readForEditor(session, at(...path));
      assert.match(header, /^3 B · \S+ · rw-r--r-- · replication 1 · modified /);
      assert.equal(rereading, "trace");
      assert.equal(await readRevision(), revision);
      const seen = commands().length;
      assert.equal(await readRevision(), revision);
      assert.equal(commands().length, seen);
      await files.remove(...path);
      await assert.rejects(readRevision(), { code: "notFound" });
      await files.write(path, Buffer.from("two"));
      assert.notEqual(await readRevision(), revision);
    }));

  it("is seen in the audit log as nothing but reading", async () => {
    const seen = commands().length;
    await withSession({ url: hdfs.url, user: USER }, {}, async (session) => {
      await session.check(NEVER);
      await session.describe(at(), NEVER);
      const top = await session.find(at(TOP), NEVER);
      assert.ok(top);
      await lookAtAll(session, top, true);
    });
    const used = new Set(commands().slice(seen));
    assert.deepEqual([...used].sort(), [
      "contentSummary",
      "getAclStatus",
      "getfileinfo",
      "listStatus",
      "listXAttrs",
      "open",
      "quotaUsage",
    ]);
  });
});
