// @needs redis kafka hdfs @core

import assert from "node:assert/strict";
import { mock } from "node:test";
import { Uri, workspace } from "vscode";
import { createObserver } from "../../../src/observer/observer";
import { chooseFormat } from "../../../src/vscode/decoding/choose-format";
import { rememberFormat } from "../../../src/vscode/decoding/remember-format";
import { WorkspaceSchemas } from "../../../src/vscode/decoding/workspace-schemas";
import { readSources } from "../../../src/vscode/profiles/profile-settings";
import { acceptPick, watchPickers } from "../../host/pickers";
import { localProfile, setProfiles } from "../../host/profiles";
import { testHost } from "../../observer/test-host";
import { eventually } from "../../workbench/eventually";

describe("choosing a format", () => {
  let picker: ReturnType<typeof watchPickers>;

  beforeEach(() => {
    picker = watchPickers();
  });
  afterEach(() => mock.restoreAll());

  const labels = (accept: (labels: readonly string[]) => boolean) =>
    eventually("the list", async () => picker()?.items.map(({ label }) => label) ?? [], accept);

  it("keeps what was typed when the schemas of the workspace are found later", async () => {
    let found = (_files: Uri[]) => {};
    const files = new Promise<Uri[]>((resolve) => {
      found = resolve;
    });
    mock.method(workspace, "findFiles", () => files);
    const schemas = new WorkspaceSchemas(() => []);
    const chosen = chooseFormat(schemas);
    (picker() ?? assert.fail("No picker is open.")).value = "gzip > msgpack";
    await labels((all) => all.at(-1) === "gzip > msgpack");
    found([Uri.file("/shop/order.avsc")]);
    assert.equal((await labels((all) => all.some((label) => label.endsWith("order.avsc")))).at(-1), "gzip > msgpack");
    await acceptPick();
    assert.equal(await chosen, "gzip > msgpack");
    schemas.dispose();
  });

  it("is remembered where it counts: without a trusted workspace, before the other rules of the profile", async () => {
    mock.getter(workspace, "isTrusted", () => false);
    await setProfiles([{ ...localProfile(), decode: { "choosing:?": "text" } }]);
    const { profiles } = createObserver(testHost({ sources: readSources }));
    try {
      const profile = profiles.byId("local");
      assert.ok(profile);
      const remembered = rememberFormat(profile, "choosing:1", "msgpack");
      await labels((all) => all.length > 0);
      await acceptPick();
      assert.equal(await remembered, true);
      await eventually(
        "the rule",
        async () => {
          profiles.reload();
          return Object.entries(profiles.rulesFor("local"));
        },
        ([first]) => first?.join() === "choosing:*,msgpack",
      );
      assert.equal(profiles.rulesFor("local")["choosing:?"], "text");
    } finally {
      await setProfiles([localProfile()]);
    }
  });
});
