import type { Uri } from "vscode";
import { SCHEME } from "../../../../core/address";
import { looksBinary } from "../../../../core/bytes";
import { binaryTable, decodeHead } from "../../../../decoders/file-kind";
import type { Reports } from "../../../edits/reports";
import type { Services } from "../../../services";
import { addressOfUri, decodedUri } from "../../../uris";

/**
 * Chooses the documents that show the difference between two addresses best: the schemas of two data files; the
 * decoded values if one of them is binary or if they are of different systems, such as a Kafka record and a Redis key;
 * otherwise the exact content. A file on disk can only be compared by its schema: VS Code itself compares text.
 */
export async function comparable(
  { documents, observer }: Services,
  reports: Pick<Reports, "add">,
  one: Uri,
  other: Uri,
): Promise<readonly [Uri, Uri]> {
  const { signal } = new AbortController();
  const isTable = async (uri: Uri) => {
    const address = { ...addressOfUri(uri), part: undefined };
    const node = await observer.find(address, signal);
    // A directory is only open as a table.
    return node?.readable === false || binaryTable(decodeHead((await documents.read(uri, signal)).part.bytes));
  };
  const isOnDisk = [one, other].some(({ scheme }) => scheme !== SCHEME);
  if (isOnDisk || ((await isTable(one)) && (await isTable(other)))) {
    const { schemaAt } = await import("../../../data/data-view");
    const addSchemaReport = async (uri: Uri) =>
      reports.add(`${uri.authority}${uri.path}.schema`, await schemaAt(uri, observer, signal));
    return [await addSchemaReport(one), await addSchemaReport(other)];
  }
  const isText = async (uri: Uri) => {
    const { bytes, language, decodable } = (await documents.read(uri, signal)).part;
    return !decodable && (language !== undefined || !looksBinary(bytes));
  };
  const systemAt = (uri: Uri) => observer.connection(addressOfUri(uri))?.system;
  if (systemAt(one) === systemAt(other) && (await isText(one)) && (await isText(other))) return [one, other];
  const decoded = (uri: Uri) => decodedUri({ source: uri.with({ query: "" }), part: uri.query || undefined });
  return [decoded(one), decoded(other)];
}
