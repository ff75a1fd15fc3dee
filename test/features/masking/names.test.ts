import assert from "node:assert/strict";
import { plainValue } from "../../../src/core/values/plain-value";
import { parseJson } from "../../../src/decoders/values/json";
import { compileMask } from "../../../src/features/masking/mask";
import { hideInName } from "../../../src/features/masking/mask-name";
import { maskText as withPseudonyms } from "../../../src/features/masking/mask-value";
import { decodeEmbedded } from "../../../src/observer/masking/decode-embedded";
import { MadeUp } from "../../agents/secrets/made-up";
import { Random } from "../../support/random";
import { anonymize, maskText, maskValue } from "./anonymous";

const madeUp = new MadeUp(new Random(130_005));
const mask = compileMask({ mask: [] }, decodeEmbedded);
const masked = async (value: unknown, own = mask) => plainValue(await maskValue(parseJson(JSON.stringify(value)), own));
const UUID = "3f2b8c1e-7a4d-4e9b-b6c2-91d05e8f7a13";

describe("what a name says about a value @gate", () => {
  it("gives the IDs in an index of logins the pseudonyms that they have in keys", async () => {
    for (const key of ["user:7:sessions", "user_sessions:43", "activeSessions", "sids", "magic-link:ada", "reset:7"])
      for (const id of [madeUp.draw(32), UUID]) {
        const own = mask.enter(key);
        assert.equal(`sess:${await withPseudonyms(id, own)}`, hideInName(`sess:${id}`, mask), key);
        for (const value of [[id], { [id]: 1 }, { 42: id }, [{ id }], [`expires:${id}`]])
          assert.ok(!JSON.stringify(await masked(value, own)).includes(id), `${key} ${JSON.stringify(value)}`);
      }
  });

  it("leaves the other IDs of a login", async () => {
    const value = { session: { cartId: UUID, at: "2027-01-09T10:11:12.000Z" }, invite_id: UUID, possessions: [UUID] };
    assert.deepEqual(await masked(value), value);
  });

  it("hides the IDs of links and of Laravel's sessions in keys", () => {
    for (const start of `magic-link: magicLink: login-link: login: reset: verify-email: email_verification: invite:
      user:7:invitations: confirm: activation_code: laravel_database_laravel_cache_: shop-database-shop-cache-
      laravel_database_ laravel:`.split(/\s+/))
      assert.equal(anonymize(hideInName(start + madeUp.draw(40), mask)), `${start}[masked]`);
    for (const name of [`laravel_cache_:${"5c785c03".repeat(5)}`, `preset:${UUID}`, `invite_id=${UUID}`])
      assert.equal(hideInName(name, mask), name);
  });

  it("hides keys and codes", async () => {
    for (const name of "APP_KEY adyen_hmac_key licenseKey recovery_codes backupCodes mfa_code mnemonic".split(" "))
      assert.deepEqual(await masked({ [name]: ["6nQyVh9wdr"] }), { [name]: "[masked]" });
    assert.equal(await maskText(`base64:${madeUp.draw(43)}=`, mask), "base64:[masked]");
  });

  it("leaves facts and counts that only mention a secret's name", async () => {
    const value = { authorization_amount: 129917, cookie_consent: "analytics-only", "cookie-cutter": "27117" };
    assert.deepEqual(await masked(value), value);
    assert.ok(!mask.hides("product:secret-santa-mug"));
    const secrets = { cookie: 4821, "cookie-jar": "a=b", cookie_otp: 4821, secret_santa_token: 1, secret_pin: 4821 };
    for (const [name, secret] of Object.entries({ ...secrets, cookie_code: 4821, "cookie-jar.otp": 4821 }))
      assert.deepEqual(await masked({ [name]: secret }), { [name]: "[masked]" });
  });

  it("leaves the rest of a line only if it cannot be a part of the secret", async () => {
    const id = madeUp.draw(24);
    const sentences = [
      "Invalid token: expired at 10:15 for order 1001",
      "Chocolate cookie: 12 pieces per tin",
      "Secret Santa: Gift Box Deluxe",
    ];
    for (const line of sentences) assert.equal(await maskText(line, mask), line);
    assert.equal(
      await maskText(`GET /a?access_token=${id} 500 rt=0.3`, mask),
      "GET /a?access_token=[masked] 500 rt=0.3",
    );
    for (const line of [
      `GET /a?password=${id} horse`,
      "GET /a?token=correct horse",
      `GET /a?token=${id}&password=correct horse`,
      "password: expired at horse",
      "Invalid token: correct horse battery",
      "Invalid token: expired horse",
      "Invalid token: 4821 for ada",
      "Invalid token: expired at 10:15 was 4821",
      "Invalid token: expired\n  horse",
      "Erlang cookie: correct horse battery",
    ])
      assert.doesNotMatch(await maskText(line, mask), /horse|4821/, line);
    const listed = compileMask({ mask: ["token"] }, decodeEmbedded);
    assert.equal(await maskText("Invalid token: expired", listed), "Invalid token: [masked]");
  });
});
