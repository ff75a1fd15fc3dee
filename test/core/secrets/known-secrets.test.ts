import assert from "node:assert/strict";
import { Failure } from "../../../src/core/failure";
import { remembered, withoutSecrets } from "../../../src/core/secrets/known-secrets";
import { text, verbatim } from "../../../src/core/text";

const SECRET = 'c4nary/7f+3a 91"x';

describe("a known secret", () => {
  before(() => {
    for (const secret of [SECRET, "zebra", "7341", "ß"]) remembered(secret);
  });

  const forms: readonly (readonly [string, string])[] = [
    ["as it is", SECRET],
    ["escaped", JSON.stringify(SECRET)],
    ["in an address", `op=OPEN&delegation=${encodeURIComponent(SECRET)}&x=1`],
    ["in an address, with small letters", encodeURIComponent(SECRET).replace("%2F", "%2f").replace("%2B", "%2b")],
    ["in a form", new URLSearchParams({ token: SECRET }).toString()],
    ["cut off", `'${SECRET.slice(0, 11)}…`],
    ...["", "u:", "me:", "\0user\0"].map(
      (before) => [`in base64 behind ${before.length}`, Buffer.from(`${before}${SECRET}`).toString("base64")] as const,
    ),
  ];
  for (const [what, said] of forms) {
    it(`is taken out of what is said: ${what}`, () => {
      const clean = withoutSecrets(`ERR bad ${said} here`);
      assert.match(clean, /^ERR bad .*•••.* here$/);
      assert.doesNotMatch(clean, /c4na|7f|3a|91/);
    });
  }

  it("is taken out of a long answer that begins it again and again", () => {
    assert.equal(withoutSecrets(SECRET.slice(0, 8).repeat(200_000)), "•••".repeat(200_000));
  });

  it("is in no part of a failure", () => {
    const failure = new Failure({ code: "unknown", what: text("{0} failed.", SECRET), why: verbatim(`ERR ${SECRET}`) });
    assert.ok(!JSON.stringify([failure.message, failure.stack, failure.what, failure.why]).includes("c4nary"));
  });

  it("leaves a sentence the same object where it is not in it", () => {
    const what = text("{0}, {1}, {2}.", "a", 1, text("of {0}", verbatim("b")));
    assert.equal(new Failure({ code: "unknown", what }).what, what);
  });

  it("that is a word, or short, is taken out only where it stands as a value", () => {
    for (const said of ["The zebra at zebra:7341 is a groß animal", "MOVED 7341 10.0.0.1:7341"]) {
      assert.equal(withoutSecrets(said), said);
    }
    assert.equal(
      withoutSecrets("ERR unknown command 'ß', `7341`, pass=zebra, \"zebra\""),
      "ERR unknown command '•••', `•••`, pass=•••, \"•••\"",
    );
  });
});
