import assert from "node:assert/strict";
import { isRecord } from "../../src/core/collections/is-record";

/** Like `deepEqual`, but objects may have gained properties. */
export function assertExtends(actual: unknown, released: unknown, path: string): void {
  if (Array.isArray(released) && Array.isArray(actual)) {
    assert.equal(actual.length, released.length, `${path}.length`);
    for (const [index, item] of released.entries()) assertExtends(actual[index], item, `${path}[${index}]`);
  } else if (isRecord(released) && isRecord(actual)) {
    for (const [name, value] of Object.entries(released)) assertExtends(actual[name], value, `${path}.${name}`);
  } else assert.deepEqual({ [path]: actual }, { [path]: released });
}
