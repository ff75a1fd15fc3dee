import assert from "node:assert/strict";
import { supportsChildIds } from "../../../src/vscode/tree/child-ids";

describe("the IDs of rows below a connection", () => {
  it("are omitted in versions of VS Code that may never release them", () => {
    const versions = ["1.99.3", "1.101.0", "1.103.2", "1.139.1", "1.140.0-insider", "2.0.0"];
    assert.deepEqual(versions.filter(supportsChildIds), ["1.139.1", "1.140.0-insider", "2.0.0"]);
  });
});
