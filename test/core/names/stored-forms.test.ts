import assert from "node:assert/strict";
import { decodeName, listNamePrefixes, nameMatcher } from "../../../src/core/names/stored-forms";

const ID = "7b1f3c52-9a04-4d6e-8c11-20aa5be0f9d3";
/** `ObjectOutputStream.writeObject` of that UUID, and of the Integer -7 */
const JAVA_UUID = Buffer.from(
  "aced00057372000e6a6176612e7574696c2e55554944bc9903f7986d852f0200024a000c6c65617374536967426974734a000b6d6f73745369674269747378708c1120aa5be0f9d37b1f3c529a044d6e",
  "hex",
);
const JAVA_INTEGER = Buffer.from(
  "aced0005737200116a6176612e6c616e672e496e746567657212e2a0a4f781873802000149000576616c7565787200106a6176612e6c616e672e4e756d62657286ac951d0b94e08b0200007870fffffff9",
  "hex",
);
const JAVA_STRING = Buffer.from("\xac\xed\0\x05t\0\x06user:7", "latin1");
const GUID_KEY = Buffer.concat([Buffer.from("user:"), Buffer.from("UjwfewSabk2MESCqW+D50w==", "base64")]);

describe("encoded names", () => {
  it("have a readable form only if their bytes show the encoding", () => {
    const read = (name: string | Buffer) => decodeName(Buffer.from(name))?.text;
    assert.deepEqual([JAVA_UUID, JAVA_INTEGER, JAVA_STRING].map(read), [ID, "-7", "user:7"]);
    assert.equal(read("views/Troms%C3%B8%20kommune"), "views/Tromsø kommune");
    assert.equal(read(Buffer.from("user:张三", "utf16le")), "user:张三");
    for (const name of [
      "100%",
      "5%-10%25",
      "sale%de",
      GUID_KEY,
      Buffer.alloc(16),
      Buffer.from("0031003200330034", "hex"),
    ])
      assert.equal(read(name), undefined, String(name));
  });

  it("are matched by a filter, and by what is typed to go to them", () => {
    const cases = [
      ["user:7", JAVA_STRING],
      ["user:7", Buffer.from("user:7", "utf16le")],
      ["a b:ø", Buffer.from("a+b%3A%C3%B8")],
      [`user:${ID}`, GUID_KEY],
      [`user:${ID}`, Buffer.from(`user:${ID.replaceAll("-", "").toUpperCase()}`)],
      ["1042", Buffer.from("0000000000000412", "hex")],
    ] as const;
    for (const [typed, name] of cases) {
      assert.ok(nameMatcher(typed)(name), typed);
      assert.ok(!nameMatcher(`${typed}0`)(name), typed);
      assert.ok(
        listNamePrefixes(typed).some((prefix) => prefix.equals(name)),
        typed,
      );
    }
    assert.ok(nameMatcher("user:*")(JAVA_STRING));
  });
});
