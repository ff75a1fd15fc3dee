// @needs nothing @core

import assert from "node:assert/strict";
import { join } from "node:path";
import { extensions } from "vscode";
import { api, EXTENSION } from "./profiles";

// The first of the suites, by its name: the others use the systems.
describe("activation", () => {
  it("loads no system, feature or decoder", async () => {
    await api();
    const path = extensions.getExtension(EXTENSION)?.extensionPath ?? "?";
    const loaded = Object.keys(require.cache).filter((file) => file.startsWith(join(path, "dist")));
    assert.deepEqual(
      loaded.sort(),
      ["core.js", "extension.js", "rolldown-runtime.js"].map((file) => join(path, "dist", file)),
    );
  });
});
