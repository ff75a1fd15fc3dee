import assert from "node:assert/strict";
import { createDecoder } from "../../../../src/decoders/decode";
import type { ConsoleCall } from "../../../../src/systems/redis/console/call";
import { ResponseJson } from "../../../../src/systems/redis/console/response-json";
import { MemberWriter } from "../../../../src/systems/redis/values/member-writer";
import { NEVER } from "../../../support/session";

describe("stored JSON in the console", () => {
  const writer = new MemberWriter(Buffer.from("k"), NEVER, createDecoder({ rules: {} }));
  const call = { name: "MGET", spec: { shape: "perKey" }, has: () => false } as unknown as ConsoleCall;
  const print = async (stored: string) =>
    JSON.parse(await new ResponseJson(call, [writer]).format([Buffer.from(stored)]))[0];

  it("is printed as the value", async () => {
    assert.deepEqual(await print('{"id":7,"tags":["a"]}'), { id: 7, tags: ["a"] });
  });

  it("keeps its tag if it would pass for binary data", async () => {
    assert.deepEqual(await print('{"base64":"AA=="}'), { $json: { base64: "AA==" } });
  });
});
