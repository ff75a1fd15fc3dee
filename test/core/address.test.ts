import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  type Address,
  addressFromUriParts,
  child,
  formatAddress,
  parseAddress,
  root,
  segment,
  segmentBytes,
  segmentText,
  toParentAddress,
  uriPath,
} from "../../src/core/address";

const base = root("local", "redis");
const NASTY = [
  "../../x",
  "a/b",
  ".",
  "..",
  "",
  "~",
  "~41",
  "100%",
  "pct%41x",
  "a?b#c",
  "中文 键",
  "🙂",
  "back\\slash",
  "\n\u0000",
  "a b",
  " ",
];

describe("address", () => {
  for (const name of NASTY) {
    it(`keeps the name ${JSON.stringify(name)}`, () => {
      assert.equal(segmentText(segment(name)), name);
      const address = child(base, "0", name);
      assert.deepEqual(parseAddress(formatAddress(address)), { ...address, part: undefined });
    });
  }

  it("keeps every byte string, and never a slash, a dot segment or an empty segment in it", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
        const escaped = segment(bytes);
        assert.deepEqual(segmentBytes(escaped), bytes);
        assert.ok(escaped !== "" && escaped !== "." && escaped !== ".." && !escaped.includes("/"));
      }),
    );
  });

  it("hides nothing and turns nothing round in a tab's title", async () => {
    assert.equal(segment("gpj.\u202eexe"), "gpj.~E2~80~AEexe");
    await fc.assert(
      fc.property(fc.string({ unit: "binary" }), (name) => {
        const escaped = segment(name);
        assert.doesNotMatch(escaped, /[\p{Cc}\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]/u);
        if (name.isWellFormed()) assert.equal(segmentText(escaped), name);
      }),
    );
  });

  it("makes no link where VS Code says it in a message", async () => {
    const name = "[Restore](command:workbench.action.quit)";
    assert.equal(segment(name), "[Restore]~28command:workbench.action.quit)");
    assert.equal(segment(Buffer.concat([Buffer.from([0xff]), Buffer.from(name)])).includes("]("), false);
    for (const usual of ["a[1]", "f(x)", "list[0].name (copy)"]) assert.equal(segment(usual), usual);
    await fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom("[", "]", "(", ")", "a", "~") }), (any) => {
        assert.ok(!segment(any).includes("](") && segmentText(segment(any)) === any);
      }),
    );
  });

  it("is read from what an earlier version wrote, and written anew", () => {
    const name = "[Restore](command:x)";
    assert.deepEqual(parseAddress(`cluster://local/redis/0/${name}/`)?.path, ["0", segment(name), ""]);
    const uri = { scheme: "cluster", authority: "local", path: `/redis/0/${name}`, query: "" };
    assert.deepEqual(addressFromUriParts(uri), { ...child(base, "0", name), part: undefined });
  });

  it("gives different names different segments", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 6 }), fc.uint8Array({ maxLength: 6 }), (one, other) => {
        assert.equal(segment(one) === segment(other), Buffer.compare(one, other) === 0);
      }),
    );
  });

  it("is read back from its text, whatever is in it", async () => {
    const name = fc.oneof(fc.string({ unit: "grapheme" }), fc.uint8Array({ maxLength: 12 }));
    await fc.assert(
      fc.property(
        fc.array(name, { maxLength: 5 }),
        fc.option(fc.string({ minLength: 1 }), { nil: undefined }),
        (names, part) => {
          const address: Address = { ...child(base, ...names), part };
          assert.deepEqual(parseAddress(formatAddress(address)), address);
        },
      ),
    );
  });

  it("tells a namespace from the key of the same name", () => {
    const key = child(base, "0", "app:");
    const namespace: Address = { ...key, path: [...key.path, ""] };
    assert.notEqual(formatAddress(key), formatAddress(namespace));
    assert.deepEqual(parseAddress(formatAddress(namespace))?.path, ["0", "app:", ""]);
  });

  it("looks as the design says", () => {
    assert.equal(formatAddress(child(base, "0", "app:user:42")), "cluster://local/redis/0/app:user:42");
    assert.equal(uriPath(child(base, "0", "a/b")), "/redis/0/a~2Fb");
  });

  it("goes up to the connection and no further", () => {
    const record = child(root("local", "kafka"), "topics", "orders", "0", "42");
    assert.deepEqual(toParentAddress(record)?.path, ["topics", "orders", "0"]);
    assert.equal(toParentAddress(root("local", "kafka")), undefined);
  });

  it("refuses what is not an address", () => {
    for (const wrong of [
      "",
      "http://local/redis",
      "cluster://",
      "cluster:///redis",
      "cluster://local",
      "cluster://local/%zz",
    ]) {
      assert.equal(parseAddress(wrong), undefined, wrong);
    }
    assert.equal(addressFromUriParts({ scheme: "file", authority: "", path: "/a", query: "" }), undefined);
  });
});

describe("the text of an address", () => {
  it("escapes exactly the reserved characters", () => {
    for (let code = 0; code <= 0x3000; code++) {
      const character = String.fromCharCode(code);
      const escaped = /[%?#\s"<>^`{}|]/.test(character) ? encodeURIComponent(character) : character;
      assert.equal(
        formatAddress({ profile: "p", connection: "c", path: [`{${character}}`] }),
        `cluster://p/c/%7B${escaped}%7D`,
      );
    }
  });
});
