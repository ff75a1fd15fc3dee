import assert from "node:assert/strict";
import { findSecretForms } from "../../../src/core/secrets/secret-forms";
import { plainValue } from "../../../src/core/values/plain-value";
import { parseJson } from "../../../src/decoders/values/json";
import { compileMask } from "../../../src/features/masking/mask";
import { maskValue } from "../../../src/features/masking/mask-value";
import { decodeEmbedded } from "../../../src/observer/masking/decode-embedded";
import { ConnectorSecrets } from "../../../src/systems/kafka/connect/secrets";
import { MadeUp } from "../../agents/secrets/made-up";
import { Random } from "../../support/random";
import { anonymize } from "./anonymous";

const madeUp = new MadeUp(new Random(130_003));

async function masked(value: unknown, mask: readonly string[] = ["iban"]): Promise<string> {
  const compiled = compileMask({ mask }, decodeEmbedded);
  return JSON.stringify(plainValue(await maskValue(parseJson(JSON.stringify(value)), compiled)));
}

describe("the forms of secrets", () => {
  it("are hidden in values, and in a connector's settings", async () => {
    for (let round = 0; round < 10; round++)
      for (const { kind, text, core } of madeUp.listSecrets()) {
        const { ref } = new ConnectorSecrets({ ref: `at ${text}` }).maskConfig();
        for (const shown of [await masked(`at ${text}`), ref ?? ""])
          assert.ok(!shown.includes(core.slice(-8)), `${kind}: ${shown}`);
      }
  });

  it("are not found in ordinary values", () => {
    for (let round = 0; round < 200; round++)
      for (const [kind, text] of madeUp.listOrdinary()) assert.deepEqual(findSecretForms(text), [], `${kind}: ${text}`);
  });

  it("are looked for in texts that repeat their beginnings", () => {
    for (const piece of ["-eyJ", "sess:", "token_", "$2b$", "4111 ", "/reset", "sk-", "a", "sid.", "://hooks."])
      assert.ok(findSecretForms(piece.repeat(100_000)).length <= 100_000);
  });
});

describe("pseudonyms", () => {
  it("are equal for equal values, in a field, a sentence and a copy", async () => {
    const [iban, other] = [madeUp.draw(18), madeUp.draw(18)];
    const shown = await masked([{ iban }, `iban="${iban}"`, `Paid from ${iban}.`, { iban: other }]);
    const [first, ...rest] = shown.match(/masked-[a-z]+/g) ?? [];
    assert.deepEqual(
      rest.map((one) => one === first),
      [true, true, false],
    );
  });

  it("leave the expiry time of a token and the attributes of a cookie, unless the profile masks them", async () => {
    const login = {
      cookie: { expires: "2030-01-01T00:00:00Z", sameSite: "lax", value: madeUp.draw(20) },
      jwt: madeUp.jwt({ exp: 1_700_000_000 }),
      refresh: "30s",
    };
    const shown = await masked(login);
    assert.match(shown, /"jwt":"masked-[a-z]+\(exp 2023-11-14T22:13:20\.000Z\)"/);
    const cookie = { ...login.cookie, value: "[masked]" };
    assert.deepEqual(JSON.parse(anonymize(shown)), { cookie, jwt: "[masked]", refresh: "30s" });
    assert.doesNotMatch(await masked(login, ["exp*"]), /2030|2023/);
    assert.doesNotMatch(await masked(login, ["cookie"]), /2030|lax/);
  });
});
