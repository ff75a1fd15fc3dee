import assert from "node:assert/strict";
import { type Fake, type Handler, sendException, sendJson, startFake } from "../fake";
import { at } from "../opened";
import { Editor, openedToEdit } from "./editing";

/** A NameNode that knows the file /old, and is on standby for as long as `isStandby` says. */
const nameNode = (isStandby: () => boolean): Promise<Fake> => {
  const whenActive =
    (handler: Handler): Handler =>
    (request, response) =>
      isStandby() ? sendException(response, 403, "StandbyException", "standby") : handler(request, response);
  return startFake({
    ROOT: whenActive((_, response) => sendJson(response, { FileStatus: { pathSuffix: "", type: "DIRECTORY" } })),
    GETFILESTATUS: whenActive((request, response) =>
      request.url?.includes("/old?")
        ? sendJson(response, { FileStatus: { pathSuffix: "", type: "FILE", length: 1, modificationTime: 1 } })
        : sendException(response, 404, "FileNotFoundException", "no"),
    ),
    RENAME: whenActive((_, response) => sendJson(response, { boolean: true })),
  });
};

describe("renaming a file in HDFS", () => {
  it("looks for a writer twice and for a table once, and compares the file last", async () => {
    const fake = await nameNode(() => false);
    const session = await openedToEdit({ url: fake.url });
    try {
      const editor = new Editor(session);
      fake.asked.length = 0;
      await editor.form("rename", at("old"));
      assert.deepEqual((await editor.do("rename", at("old"), { name: "new" })).failed, []);
      const identity = "GET /jmx?get=Hadoop:service=NameNode,name=NameNodeInfo::BlockPoolId";
      // This server has no fsck.
      const findWriter = ["GET /fsck?path=%2Fold&openforwrite=1", "GET /webhdfs/v1/old?op=GETFILESTATUS"];
      assert.deepEqual(fake.asked, [
        identity,
        "GET /webhdfs/v1/old?op=GETFILESTATUS",
        "GET /webhdfs/v1/new?op=GETFILESTATUS",
        ...findWriter,
        ...["_delta_log", "metadata", ".hoodie", "snapshot", "_spark_metadata"].map(
          (name) => `GET /webhdfs/v1/${name}?op=GETFILESTATUS`,
        ),
        ...findWriter,
        "GET /webhdfs/v1/new?op=GETFILESTATUS",
        "GET /webhdfs/v1/old?op=GETFILESTATUS",
        "PUT /webhdfs/v1/old?op=RENAME&destination=%2Fnew&renameoptions=NONE",
      ]);
    } finally {
      await session.close();
      await fake.close();
    }
  });

  it("is done at the NameNode that has become the active one since it was planned", async () => {
    // The failover comes with the change itself, after all reads.
    const hasFailedOver = (): boolean => fakes[0].asked.some((line) => line.startsWith("PUT"));
    const fakes = [await nameNode(hasFailedOver), await nameNode(() => !hasFailedOver())] as const;
    const session = await openedToEdit({ url: fakes[0].url, standby: [fakes[1].url] });
    try {
      const plan = await new Editor(session).plan("rename", at("old"), { name: "new" });
      assert.deepEqual((await plan.apply(() => {}, new AbortController().signal)).failed, []);
      for (const { asked } of fakes) assert.equal(asked.filter((line) => line.startsWith("PUT")).length, 1);
    } finally {
      await session.close();
      for (const fake of fakes) await fake.close();
    }
  });
});
