import assert from "node:assert/strict";
import { child, root } from "../../../src/core/address";
import { shown } from "../../../src/core/bytes";
import { readableName } from "../../../src/vscode/tree/readable-name";
import { say } from "../../support/session";

describe("the readable name of a row", () => {
  const besideName = (name: string | Buffer, label = shown(name)) =>
    readableName({ address: child(root("p", "c"), name), label }).map((one) => say(one));

  it("is shown only if the label is encoded, and cannot disguise itself", () => {
    assert.deepEqual(besideName("dubbo%3A%2F%2F10.0.0.7%0A"), ["dubbo://10.0.0.7\\n"]);
    assert.deepEqual(besideName(Buffer.from("user:7", "utf16le")), ["user:7"]);
    assert.deepEqual(besideName(Buffer.from("\xac\xed\0\x05t\0\x06user:7", "latin1"), "user:7"), []);
    assert.deepEqual(besideName("100%"), []);
  });
});
