// @needs redis kafka hdfs @core

import assert from "node:assert/strict";
import { isRecord } from "../../src/core/is-record";
import { api, localProfile, setProfiles } from "../host/profiles";
import { apiCalls } from "./api-calls";
import { apiResults } from "./api-results";
import second from "./releases/2d283405/api.json";
import first from "./releases/163ce28/api.json";
import third from "./releases/e4db4f64/api.json";

const GZIP_RECORD = "read kafka/topics/upgrades/0/1";
/** The calls for which the two releases contradict each other; see docs/upgrading.md. */
const CONFLICTS = [GZIP_RECORD, "list kafka/topics/upgrades", "list kafka/topics/upgrades/0"];

/** Like `deepEqual`, but objects may have gained properties. */
function assertExtends(actual: unknown, released: unknown, path: string): void {
  if (Array.isArray(released) && Array.isArray(actual)) {
    assert.equal(actual.length, released.length, `${path}.length`);
    for (const [index, item] of released.entries()) assertExtends(actual[index], item, `${path}[${index}]`);
  } else if (isRecord(released) && isRecord(actual)) {
    for (const [name, value] of Object.entries(released)) assertExtends(actual[name], value, `${path}.${name}`);
  } else assert.deepEqual({ [path]: actual }, { [path]: released });
}

describe("the API after an upgrade", () => {
  let results: Record<string, unknown>;

  before(async function () {
    this.timeout(120_000);
    await setProfiles([localProfile()]);
    results = { ...(await apiResults(await api())), ...(await apiCalls(await api())) };
  });

  it("returns everything that e4db4f64 returned", () => {
    assertExtends(results, third, "results");
  });

  it("returns everything that 2d283405 returned", () => {
    assertExtends(results, second, "results");
  });

  it("returns everything that 163ce28 returned, unless 2d283405 contradicts it", () => {
    const compatible = Object.entries(first).filter(([call]) => !CONFLICTS.includes(call));
    assertExtends(results, Object.fromEntries(compatible), "results");
  });

  it("returns the bytes of a decoded record in raw.value", () => {
    const { value, format: _, ...unchanged } = first[GZIP_RECORD];
    assertExtends(results[GZIP_RECORD], { ...unchanged, raw: { value } }, GZIP_RECORD);
  });
});
