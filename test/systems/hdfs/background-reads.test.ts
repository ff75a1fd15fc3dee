// @needs nothing

import assert from "node:assert/strict";
import type { ServerResponse } from "node:http";
import { hasCode } from "../../../src/core/failure";
import { eventually } from "../../support/eventually";
import { NEVER } from "../../support/session";
import { sendBytes, startFake } from "./fake";
import { at, withSession } from "./opened";

describe("the background reads of an HDFS session", () => {
  it("take at most eight sockets if large and eleven in all, so that a click passes them, and give up their turn when canceled", async () => {
    const held: ServerResponse[] = [];
    const fake = await startFake({
      OPEN: ({ url = "" }, response) => (url.includes("offset=1") ? held.push(response) : sendBytes(response, "0")),
    });
    await withSession({ url: fake.url }, {}, async (session) => {
      const readAhead = (signal: AbortSignal, length = 10_000) =>
        session.read(at("f"), { offset: 1, length, total: 2, isBackground: true }, signal);
      const stop = new AbortController();
      const canceled = Array.from({ length: 20 }, () => readAhead(stop.signal).catch((error: unknown) => error));
      await eventually("eight requests", () => held.length >= 8);
      canceled.push(...Array.from({ length: 5 }, () => readAhead(stop.signal, 100).catch((error: unknown) => error)));
      await eventually("three small ones", () => held.length >= 11);
      assert.equal((await session.read(at("f"), { offset: 0, length: 1 }, NEVER)).bytes.length, 1);
      assert.equal(held.length, 11);
      assert.equal(fake.asked.filter((line) => line.includes("length=10000")).length, 8);

      const later = Array.from({ length: 9 }, () => readAhead(NEVER));
      stop.abort();
      assert.ok((await Promise.all(canceled)).every((error) => hasCode(error, "cancelled")));
      await eventually("eight more", () => held.length === 19);
      for (const response of held.splice(0).slice(11)) sendBytes(response, "1");
      await eventually("the last", () => held.length === 1);
      sendBytes(held[0] as ServerResponse, "1");
      await Promise.all(later);
    }).finally(() => fake.close());
  });
});
