import assert from "node:assert/strict";
import { decodedJson } from "../../../src/core/values/decoded-json";
import { Budget, LimitError } from "../../../src/decoders/budget";
import { decodeJava } from "../../../src/decoders/values/java";
import { javaString } from "../../../src/decoders/values/java-string";

describe("Java objects", () => {
  it("of one text are the names that Spring gives to keys", () => {
    const name = Buffer.from("aced0005740007757365723a3432", "hex");
    assert.equal(javaString(name), "user:42");
    assert.equal(javaString(Buffer.from("aced0005740002c080", "hex")), "\0");
    assert.equal(javaString(Buffer.from("aced0005740006eda0bdedb880", "hex")), "😀");
    for (const other of [name.subarray(0, -1), Buffer.concat([name, name]), Buffer.from("user:42"), Buffer.alloc(0)])
      assert.equal(javaString(other), undefined);
    assert.equal(javaString(Buffer.from("aced0005740001ff", "hex")), undefined);
  });

  it("may be longer texts, several in a row, and contain themselves", () => {
    const decode = (hex: string) => decodeJava(Buffer.from(`aced0005${hex}`, "hex"), new Budget());
    assert.equal(decode("7c00000000000000026869"), "hi");
    assert.deepEqual(decode("7400026869707400026869"), ["hi", null, "hi"]);
    // Object[] { itself }: the class's description is the first that can be referred to, the list is the second.
    const list = "757200025b4c00000000000000000200007870000000017100" + "7e0001";
    assert.match(decodedJson(decode(list)), /contains itself/);
    // A class that extends itself
    assert.throws(() => decode("737200015800000000000000000200007871007e0000"), LimitError);
  });

  it("may be lists of very many items", () => {
    const items = 200_000;
    const head = `aced000573720013${Buffer.from("java.util.ArrayList").toString("hex")}${"00".repeat(8)}0300007870`;
    const list = Buffer.concat([
      Buffer.from(`${head}770400000000`, "hex"),
      Buffer.alloc(items, 0x70),
      Buffer.from("x"),
    ]);
    assert.deepEqual(decodeJava(list, new Budget()), new Array(items).fill(null));
  });
});
