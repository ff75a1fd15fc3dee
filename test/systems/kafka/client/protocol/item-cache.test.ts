import assert from "node:assert/strict";
import * as fc from "fast-check";
import { decodeInPieces, type ItemCache } from "../../../../../src/systems/kafka/client/protocol/decode";
import { encode } from "../../../../../src/systems/kafka/client/protocol/encode";
import { type Fields, parseSchema } from "../../../../../src/systems/kafka/client/protocol/schema";
import { NEVER } from "../../../../support/session";

const SCHEMA = parseSchema("{head:string,items:[{name:string}],tail:string}");
const LAYOUT = { version: 0, flexible: true };
const word = fc.constantFrom("", "a", "b", "ab", "a longer name");

describe("the cache of a repeated response", () => {
  it("gives the items that were sent, and decodes only those that differ", () =>
    fc.assert(
      fc.property(fc.array(fc.tuple(word, fc.array(word))), async (responses) => {
        const cache: ItemCache = {};
        let last: Fields[] = [];
        for (const [head, names] of responses) {
          const bytes = encode(SCHEMA, { head, items: names.map((name) => ({ name })), tail: head }, LAYOUT);
          const items: Fields[] = [];
          const rest = await decodeInPieces(
            SCHEMA,
            bytes,
            LAYOUT,
            { list: "items", cache, take: (item) => items.push(item) },
            NEVER,
          );
          assert.deepEqual([rest.tail, ...items.map((item) => item.string("name"))], [head, ...names]);
          for (const [at, item] of items.entries())
            assert.equal(item === last[at], names[at] === last[at]?.string("name"));
          last = items;
        }
      }),
    ));
});
