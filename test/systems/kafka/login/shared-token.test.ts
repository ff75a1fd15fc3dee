import assert from "node:assert/strict";
import { endsPolling } from "../../../../src/core/polling";
import { brokerAt, connectionFailure } from "../../../../src/systems/kafka/client/failures";
import { bearer } from "../../../../src/systems/kafka/login/bearer";
import { sharedToken } from "../../../../src/systems/kafka/login/shared-token";
import { NEVER } from "../../../support/session";

const LOGIN = { host: "b", signal: NEVER, runScram: () => assert.fail("A token needs no SCRAM.") };

describe("a shared token", () => {
  function counting() {
    const state = { now: 0, requests: 0, isDown: false };
    const request = async () => {
      if (state.isDown) throw new Error("down");
      return { value: `tk#${++state.requests}`, lifetimeMs: 1_000 };
    };
    return { state, source: sharedToken(request, () => state.now) };
  }

  it("is requested once, and again near its expiry or after a failure", async () => {
    const { state, source } = counting();
    assert.deepEqual(await Promise.all([source.get(), source.get()]), ["tk#1", "tk#1"]);
    state.now = 749;
    assert.equal(await source.get(), "tk#1");
    state.now = 750;
    state.isDown = true;
    await assert.rejects(source.get(), /down/);
    state.isDown = false;
    assert.equal(await source.get(), "tk#2");
  });

  it("is sent with the extensions, and dropped when a broker rejects it", async () => {
    const { source } = counting();
    const sent: string[] = [];
    const exchange = async (message: Buffer) => {
      sent.push(message.toString().replaceAll("\u0001", "|"));
      return Buffer.from('{"status":"invalid_token"}');
    };
    const mechanism = bearer(source, { "oauth.extensions": { logicalCluster: "lkc-1" } });
    await assert.rejects(mechanism.authenticate({ ...LOGIN, exchange }), /invalid_token/);
    assert.deepEqual(sent, ["n,,|auth=Bearer tk#1|logicalCluster=lkc-1||"]);
    assert.equal(await source.get(), "tk#2");
  });

  it("ends polling only if a broker rejects a new one, and not one that has expired early", async () => {
    const mechanism = bearer(counting().source, {});
    const logIn = (response: string) =>
      mechanism.authenticate({ ...LOGIN, exchange: async () => Buffer.from(response) });
    const at = { stage: "secured", ssl: false, sasl: true } as const;
    const isFinal = () =>
      logIn("invalid_token").catch((error) => endsPolling(connectionFailure(error, brokerAt("b:1"), at)));
    await logIn("");
    assert.deepEqual([await isFinal(), await isFinal()], [false, true]);
  });
});
