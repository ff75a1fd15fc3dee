import assert from "node:assert/strict";
import { ordersUntil } from "../../../dev/shop/catalogue";
import { AVRO, framed, type OrderFormat, PROTOBUF } from "../../../dev/shop/schemas";
import type { RegisteredSchema } from "../../../src/core/contract/decoding";
import { decodedLine } from "../../../src/core/values/decoded-json";
import { createDecoder } from "../../../src/decoders/decode";
import { NEVER } from "../../support/session";

describe("orders of the example shop with a schema", () => {
  const [order] = ordersUntil(Date.UTC(2026, 0, 2), 1);
  assert.ok(order);

  const read = async ({ type, schema, encode }: OrderFormat) => {
    const registered = async (id: number | string): Promise<RegisteredSchema> => ({
      ...{ type, id, subjects: [], text: schema, references: new Map() },
    });
    const decoder = createDecoder({ registry: { schema: registered } });
    const decoding = await decoder.decode(framed(7, encode(order)), { name: "orders", role: "value" }, NEVER);
    assert.deepEqual([decoding.chosen, decoding.schema?.id], ["registry", 7]);
    return JSON.parse(decodedLine(decoding.value));
  };

  it("are those of the topic without one", async () => {
    const at = new Date(order.at).toISOString();
    const { total, ...fields } = { ...order, at };
    assert.deepEqual(await read(AVRO), { ...fields, total: total / 100 });
    const channel = order.channel.toUpperCase();
    assert.deepEqual(await read(PROTOBUF), { ...fields, channel, total_cents: total });
  });
});
