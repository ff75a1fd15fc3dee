// @needs nothing @gate

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { ALLOWED } from "../../../src/systems/kafka/allowed";
import {
  type ApiName,
  api,
  isStruct,
  type Struct,
  type Value,
} from "../../../src/systems/kafka/client/protocol/schema";
import { Outcomes } from "../../support/outcomes";
import { NEVER } from "../../support/session";
import { anyOf } from "./client/protocol/arbitrary";
import { fakeBroker, metadataOf } from "./fake-broker";
import { at, opened } from "./opened";

const NAMES = [...ALLOWED].filter((name) => name !== "ApiVersions");

/** An answer of the right form, and of any content: no error half the time, so that what follows is looked at. */
const answerOf = (name: ApiName): fc.Arbitrary<Struct> => {
  const { response, highest, flexible } = api(name);
  // Browsing fetches topics by their names.
  const version = name === "Fetch" ? 12 : highest;
  const any = anyOf(response, { version, flexible: version >= flexible });
  return fc.tuple(any, fc.boolean()).map(([value, good]) => {
    assert.ok(isStruct(value));
    return good ? (withoutErrors(value) as Struct) : value;
  });
};

function withoutErrors(value: Value): Value {
  if (Array.isArray(value)) return value.map(withoutErrors);
  if (!isStruct(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, name === "errorCode" ? 0 : withoutErrors(field)]),
  );
}

const answers = fc.record(
  Object.fromEntries(NAMES.filter((name) => name !== "Metadata").map((name) => [name, answerOf(name)])),
);

describe("what listens where a broker should", () => {
  it("answers by the protocol, and any content: a failure in words, whatever is looked at", async () => {
    const outcomes = new Outcomes("may be late");
    const { record } = outcomes;
    let now: Readonly<Record<string, Struct>> = {};
    let metadata: Struct | undefined;
    let port = 0;
    const good = () => metadataOf({ host: "127.0.0.1", port }, "t");
    const broker = await fakeBroker({
      answers: Object.fromEntries(
        NAMES.map((name) => [name, () => (name === "Metadata" ? (metadata ?? good()) : (now[name] ?? "nothing"))]),
      ),
    });
    ({ port } = broker);
    // Its brokers stand where nothing listens: only what it says of topics is any.
    const anyMetadata = answerOf("Metadata").map((any) => ({ ...good(), topics: any.topics ?? [] }));
    const run = fc.tuple(answers, fc.option(anyMetadata, { nil: undefined }));
    await fc.assert(
      fc.property(run, async ([all, topics]) => {
        now = all;
        metadata = undefined;
        let timeout = 60_000;
        const session = await opened({ brokers: [`127.0.0.1:${port}`] }, { timeout: () => timeout });
        timeout = 400;
        metadata = topics;
        const range = { offset: 0, length: 1_000 };
        // Together: much of what such a cluster says leads to a wait for another leader.
        const asking: Promise<void>[] = [];
        for (const place of [[], ["topics"], ["groups"], ["brokers"], ["topics", "t"], ["topics", "t", "0"]]) {
          asking.push(record(session.children(at(...place), { limit: 5 }, NEVER)));
          asking.push(record(session.describe(at(...place), NEVER)));
        }
        for (const place of [
          ["topics", "t"],
          ["topics", "t", "0", "0"],
          ["groups", "g"],
          ["brokers", "1"],
        ]) {
          asking.push(record(session.find(at(...place), NEVER)));
          asking.push(record(session.read(at(...place), range, NEVER)));
        }
        asking.push(record(session.check(NEVER)));
        asking.push(record(session.rights?.(NEVER)));
        asking.push(record(session.servers?.(NEVER)));
        await Promise.all(asking);
        await session.close();
      }),
      { numRuns: 25 },
    );
    outcomes.assertSeen("answered", "notFound");
    await broker.close();
  });
});
