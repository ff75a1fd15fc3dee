import { readFileSync } from "node:fs";
import { createDecoder } from "../../../src/decoders/decode";
import { NEVER } from "../../support/session";
import { openedRegistry } from "../../systems/kafka/registry/opened";

/**
 * Decodes values of a topic with the decoder and the registry of a connection, and prints the rate as JSON. Takes what
 * decode_avro.py takes.
 */
async function main([file = "", records = "", url = "", topic = ""]: readonly string[]): Promise<void> {
  const values = valuesIn(readFileSync(file));
  const registry = openedRegistry({ "registry.url": url });
  const decoder = createDecoder({ registry });
  const source = { name: topic, role: "value" } as const;
  const { chosen } = await decoder.decode(values[0] ?? new Uint8Array(), source, NEVER);
  if (chosen !== "registry") throw new Error(`The registry's schema was not used, but ${chosen}`);
  const begin = performance.now();
  for (let round = 0; round < Number(records) / values.length; round++)
    for (const value of values) await decoder.decode(value, source, NEVER);
  console.log(JSON.stringify({ ours: Math.round(Number(records) / ((performance.now() - begin) / 1_000)) }));
  registry.close();
}

/** Each stands behind its length in four bytes. */
function valuesIn(content: Buffer): readonly Uint8Array[] {
  const values: Uint8Array[] = [];
  for (let at = 0; at < content.length;) {
    const begin = at + 4;
    at = begin + content.readUInt32BE(at);
    values.push(content.subarray(begin, at));
  }
  return values;
}

main(process.argv.slice(2)).catch((error: unknown) => {
  console.error(error);
  process.exit(1);
});
