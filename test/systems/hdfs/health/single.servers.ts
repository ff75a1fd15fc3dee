// @needs own:hdfs java:older

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { classPathOptions } from "../../../../dev/servers/class-archive";
import { LIBS } from "../../../../dev/servers/folders";
import {
  DATANODE,
  daemon,
  javaOptions,
  NAMENODE,
  prepareHdfs,
  startHdfs,
  stopHdfs,
} from "../../../../dev/servers/hdfs";
import { HTTP_FS_SETTINGS, HTTP_FS_VERSION, startHttpFs } from "../../../../dev/servers/hdfs-http-fs";
import { freePort, isListening, waitUntil } from "../../../../dev/servers/process";
import type { HdfsServer } from "../../../../dev/servers/shared";
import { dfsAdmin, dfsOf } from "../../../../dev/servers/toolbox/toolbox";
import { eventually } from "../../../support/eventually";
import { healthOf } from "../../../support/health";
import { measureMetrics } from "../../../support/metrics";
import { NEVER } from "../../../support/session";
import { Files } from "../files";
import { at, withSession } from "../opened";
import { alarmsOf, PATIENT, rulesOf, until, untilSummary } from "./verdicts";

const startIn = async (dir: string) => ({ libs: LIBS, dir, httpPort: await freePort(), rpcPort: await freePort() });

function useFolder(): string {
  const dir = mkdtempSync(join(tmpdir(), "hdfs-health-"));
  after(async () => {
    await stopHdfs(dir);
    rmSync(dir, { recursive: true, force: true });
  });
  return dir;
}

describe("a development HDFS 3.3 with the default replication of 3", () => {
  const dir = useFolder();
  const excluded = join(dir, "excluded");
  let server: HdfsServer;

  before(async () => {
    writeFileSync(excluded, "");
    const settings = { ...HTTP_FS_SETTINGS, "dfs.replication": "3", "dfs.hosts.exclude": excluded };
    server = await startHdfs({ ...(await startIn(dir)), version: HTTP_FS_VERSION, settings });
    await new Files(server).write(["file"], Buffer.from("content"));
  });

  it("is available without an alarm, and both nodes are critical", () =>
    withSession({ url: server.url }, PATIENT, async (session) => {
      const health = await until(session, (one) => rulesOf(one).includes("under-replicated"));
      assert.equal(health.summary, "Available, tolerates 0 failures");
      assert.deepEqual(health.critical, [new URL(server.url).host, health.balance[0]?.shares[0]?.node]);
      assert.deepEqual([alarmsOf(health), health.missing], [[], []]);
    }));

  it("is opened, listed and read", async () => {
    await new Files(server).write(["folder", "greeting.txt"], Buffer.from("hello"));
    await withSession({ url: server.url, user: "hdfs" }, {}, async (session) => {
      const { nodes } = await session.children(at("folder"), { limit: 10 }, NEVER);
      assert.deepEqual(
        nodes.map(({ label }) => label),
        ["greeting.txt"],
      );
      const { bytes } = await session.read(at("folder", "greeting.txt"), { offset: 0, length: 100 }, NEVER);
      assert.equal(Buffer.from(bytes).toString(), "hello");
    });
  });

  it("is unknown through HttpFS", async () => {
    await withSession({ url: await startHttpFs(server), user: "hdfs" }, PATIENT, async (session) => {
      const { summary, tolerates, critical, quorums } = await healthOf(session);
      assert.match(summary, /^Unknown: .*does not serve the JMX page of a NameNode.*HttpFS/);
      assert.deepEqual([tolerates, critical, quorums], [null, [], []]);
    });
  });

  it("takes no writes while its DataNode is being decommissioned", () =>
    withSession({ url: server.url }, PATIENT, async (session) => {
      writeFileSync(excluded, "127.0.0.1\n");
      await dfsAdmin(server, "-refreshNodes");
      const health = await untilSummary(session, "Unavailable: too few DataNodes are in service");
      assert.ok(rulesOf(health).includes("decommissioning"));
      const put = ["-put", excluded, "/second"];
      await assert.rejects(dfsOf(server, put), /could only be written to 0/);
    }));

  it("has an unknown number of missing blocks after a restart without its DataNode", async () => {
    const measure = () => withSession({ url: server.url }, PATIENT, measureMetrics);
    assert.equal((await measure()).missing?.value, 0n);
    await stopHdfs(dir);
    // The default threshold would round down to none of the one block, and end the safe mode at once.
    const program = [NAMENODE, "-D", "dfs.namenode.safemode.threshold-pct=1"];
    await daemon("namenode", dir, [...javaOptions("384m"), ...classPathOptions(server.classPath), ...program]);
    await eventually(async () => assert.ok((await measure().catch(() => undefined))?.files?.value));
    const { missing, underReplicated } = await measure();
    assert.deepEqual([missing?.value, underReplicated?.value], [undefined, undefined]);
  });
});

describe("the health of an HDFS with bad disks, whose JMX is for administrators", () => {
  const dir = useFolder();
  const folders = (...names: string[]) => names.map((name) => pathToFileURL(join(dir, name)).href).join(",");
  let server: HdfsServer;

  before(async () => {
    writeFileSync(join(dir, "not-a-folder"), "");
    const settings = {
      "hadoop.security.authorization": "true",
      "hadoop.security.instrumentation.requires.admin": "true",
      "hadoop.http.filter.initializers": "org.apache.hadoop.security.AuthenticationFilterInitializer",
      "dfs.cluster.administrators": "operator",
      "dfs.namenode.name.dir": folders("name", "second"),
      "dfs.datanode.data.dir": folders("data", "not-a-folder"),
      "dfs.datanode.failed.volumes.tolerated": "1",
      "dfs.datanode.du.reserved": String(2 ** 52),
    };
    const start = await startIn(dir);
    ({ server } = await prepareHdfs({ ...start, settings }));
    const args = [...javaOptions("256m"), ...classPathOptions(server.classPath)];
    const nameNode = await daemon("namenode", dir, [...args, NAMENODE]);
    await daemon("datanode", dir, [...args, DATANODE]);
    const status = `${server.url}/webhdfs/v1/?op=GETFILESTATUS&user.name=hdfs`;
    await waitUntil(nameNode, async () => (await isListening(start.rpcPort)) && (await fetch(status)).ok);
  });

  it("is unknown to another user, with the missing permission", () =>
    withSession({ url: server.url, user: "guest" }, PATIENT, async (session) => {
      const { summary, tolerates } = await healthOf(session);
      assert.match(summary, /^Unknown: .*dfs\.cluster\.administrators/);
      assert.equal(tolerates, null);
    }));

  it("shows an administrator full disks, a failed volume and a failed storage directory", () =>
    withSession({ url: server.url, user: "operator" }, PATIENT, async (session) => {
      await untilSummary(session, "Unavailable: the DataNodes are full");
      const put = ["-put", join(dir, "conf", "core-site.xml"), "/file"];
      await assert.rejects(dfsOf(server, put), /could only be written to 0/);
      rmSync(join(dir, "second", "current"), { recursive: true });
      await dfsAdmin(server, "-rollEdits");
      const health = await until(session, (one) => alarmsOf(one).length === 3);
      assert.deepEqual(alarmsOf(health).sort(), ["datanodes-full", "failed-name-directory", "failed-volumes"]);
    }));
});
