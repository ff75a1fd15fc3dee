import assert from "node:assert/strict";
import type { Decoding } from "../../../../src/core/contract/decoding";
import { text } from "../../../../src/core/text";
import {
  beginning,
  excerpt,
  headersLine,
  keyLabel,
  keyNotes,
  meaningFacts,
} from "../../../../src/systems/kafka/records/record-texts";
import { facts } from "../../../support/session";

const bytes = Buffer.from("ff08", "hex");
const order = new Map([["state", "a\nb"]]);
const decoding: Decoding = {
  format: ["gzip", "avro"],
  chosen: "registry",
  schema: { name: "shop.Order", version: 3, id: 7, text: "{}", language: "json" },
  value: order,
};

describe("the row and the tooltip of a record", () => {
  it("have in one line what a value means, and mark a guess", () => {
    assert.equal(excerpt(bytes, 80, decoding), '{"state":"a\\nb"}');
    assert.equal(excerpt(bytes, 80, { ...decoding, chosen: "guess" }), '≈ {"state":"a\\nb"}');
    assert.equal(excerpt(bytes, 80, { ...decoding, value: "a\nb" }), "a\\nb");
    assert.equal(excerpt(bytes, 10, decoding), '{"state":…');
  });

  it("are labelled with the searchable text of the key, with the guess beside it", () => {
    const long: Decoding = { format: ["int64"], chosen: "guess", value: 77 };
    assert.equal(keyLabel(bytes, 60, long), "77");
    assert.deepEqual(keyNotes(long), [text("key ≈ {0}", "int64")]);
    assert.deepEqual(keyNotes(decoding), []);
    assert.equal(keyLabel(bytes, 60, { ...decoding, value: "" }), '""');
    assert.equal(keyLabel(bytes, 10, decoding), '{"state":"a\\nb"}');
    const problems = [{ format: "int64", why: text("Unexpected end of data.") }];
    assert.deepEqual(keyNotes({ format: ["text"], chosen: "content", value: "77", problems }), [text("text key")]);
  });

  it("have the bytes where they mean nothing", () => {
    const unknown = { ...decoding, format: ["bytes"], value: bytes };
    assert.equal(excerpt(bytes, 80, unknown), "\\xff\\x08");
    assert.equal(beginning(bytes, unknown), "\\xff\\x08");
  });

  it("have the headers with what their values mean, as far as there is room", () => {
    const header = (key: string, value: Buffer | null) => ({ key: Buffer.from(key), value });
    const attempts = header("attempts", bytes);
    const headers = [header("source", Buffer.from("web")), attempts, header("flag", null)];
    const meanings = new Map([[attempts, { ...decoding, value: 3 }]]);
    assert.equal(headersLine(headers, meanings), "source: web, attempts: 3, flag");
    assert.equal(headersLine([], meanings), "–");
    const many = Array.from({ length: 12 }, () => header("n", Buffer.from("v")));
    assert.equal(headersLine(many, meanings), `${"n: v, ".repeat(10)}… (12)`);
  });

  it("name the format with its schema, and why others did not fit", () => {
    const problems = [{ format: "csv", why: text("Unexpected end of data.") }];
    assert.deepEqual(facts(meaningFacts({ ...decoding, problems })), {
      Format: "gzip › Avro shop.Order, version 3, from the schema registry",
      "Not decoded as csv": "Unexpected end of data.",
    });
    assert.deepEqual(meaningFacts(undefined), []);
  });
});
