// @needs hdfs own:hdfs java:older @gate

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LIBS } from "../../../../dev/servers/folders";
import { startHdfs, stopHdfs } from "../../../../dev/servers/hdfs";
import { HTTP_FS_SETTINGS, HTTP_FS_VERSION, startHttpFs } from "../../../../dev/servers/hdfs-http-fs";
import { freePort } from "../../../../dev/servers/process";
import { type HdfsServer, servers } from "../../../../dev/servers/shared";
import { ServerChanged } from "../../../../src/core/edits/server-changed";
import { describeInLanes } from "../../../support/lanes";
import { NEVER } from "../../../support/session";
import { Files } from "../files";
import { at } from "../opened";
import { changeCases } from "./no-loss/change-cases";
import { cutCases } from "./no-loss/cut-cases";
import { type Route, useFixture } from "./no-loss/fixture";
import { replaceCases } from "./no-loss/replace-cases";

describe("HDFS edits lose nothing", () => {
  const { hdfs } = servers();
  const dir = mkdtempSync(join(tmpdir(), "hdfs-no-trash-"));
  let server: HdfsServer;
  let gateway: string;

  before(async () => {
    const settings = { ...HTTP_FS_SETTINGS, "fs.trash.interval": "0" };
    server = await startHdfs({
      libs: LIBS,
      dir,
      httpPort: await freePort(),
      rpcPort: await freePort(),
      settings,
      version: HTTP_FS_VERSION,
    });
    gateway = await startHttpFs(server);
  });

  after(async () => {
    await stopHdfs(dir);
    rmSync(dir, { recursive: true, force: true });
  });

  const withTrash: Route = () => [hdfs, hdfs.url];
  const throughHttpFs: Route = () => [server, gateway];

  for (const [title, route] of [
    ["through a NameNode with a trash", withTrash],
    ["through HttpFS, with an fs.trash.interval of 0", throughHttpFs],
  ] as const) {
    describe(title, () => {
      const fixture = useFixture(route);
      for (const cases of [changeCases, replaceCases]) cases(fixture);
    });
  }

  describe("if another cluster responds at the same port", () => {
    const fixture = useFixture(withTrash);

    it("does not apply the plan to it", async () => {
      const { top, admin, proxy } = fixture();
      const other = new Files(server);
      await other.mkdir(top, "x");
      const plan = await admin.plan("rename", at(top, "x"), { name: "y" });
      proxy.target = server.url;
      await assert.rejects(
        plan.apply(() => {}, NEVER),
        ServerChanged,
      );
      assert.deepEqual(await other.names(top), ["x"]);
    });
  });

  describeInLanes("if the connection is cut at each step", (inLane) => {
    cutCases(inLane, "to a NameNode with a trash", withTrash);
    cutCases(inLane, "to a NameNode without a trash", () => [server, server.url]);
    cutCases(inLane, "to HttpFS", throughHttpFs);
    cutCases(inLane, "to HttpFS", throughHttpFs, { staysDown: false });
  });
});
