import { shown } from "../../../core/bytes";
import { count, text } from "../../../core/text";
import type { Piece } from "../../kit/document-part";
import { ifRefused } from "../client/refusals";
import { bytesListIn } from "../client/replies";
import { listJson, memberJson } from "../values/json-text";
import { elementsAtOnce, type KeyReader } from "../values/key-reader";

/** What the server tells about a key of a module type other than JSON. */
export async function readModuleType(reader: KeyReader, type: string): Promise<Piece> {
  const name = shown(type);
  const memory = await reader.memory();
  const fields = [`"type": ${JSON.stringify(name)}`, ...(memory === undefined ? [] : [`"memoryBytes": ${memory}`])];
  const total = type === "vectorset" ? await reader.length("VCARD") : undefined;
  if (total !== undefined) return readVectorSet(reader, total, fields);
  return {
    json: `{ ${fields.join(", ")} }`,
    omitted: text("Values of the module type {0} cannot be read.", name),
    notice: text("{0} is a module type: read it with redis-cli and the module's own commands", name),
  };
}

/** Before Redis 8.4, elements can only be sampled. A sample of the set's size is the whole set. */
async function readVectorSet(reader: KeyReader, total: number, about: readonly string[]): Promise<Piece> {
  const dimensions = await reader.length("VDIM");
  const max = await elementsAtOnce(reader, total);
  const sample = await reader.ask("VRANDMEMBER", `${max}`).then(bytesListIn, ifRefused);
  const elements = sample?.toSorted(Buffer.compare).map((element) => memberJson(element));
  const fields = [
    ...about,
    `"size": ${total}`,
    ...(dimensions === undefined ? [] : [`"dimensions": ${dimensions}`]),
    ...(elements ? [`"elements": ${listJson(elements, "  ")}`] : []),
  ];
  const listed = elements?.length ?? 0;
  return {
    json: `{\n  ${fields.join(",\n  ")}\n}`,
    omitted: text("Of a vector set, only element names are read, and of a large one only a sample."),
    notice:
      listed < total
        ? text("A random sample of {0} of {1} elements, without vectors and attributes", count(listed), count(total))
        : text("Elements without their vectors and attributes"),
  };
}
