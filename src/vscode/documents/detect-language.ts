import { extensions } from "vscode";

/** The language of a file by its name, without the endings of compressions: `orders.csv.gz`. */
export function detectLanguage(path: string): string {
  const [, ending = ""] = /(\.\w+)(?:\.(?:gz|gzip|zst|zstd|bz2|lz4|snappy|sz|br|deflate|zlib))?$/i.exec(path) ?? [];
  for (const { packageJSON } of extensions.all) {
    const known: readonly { id: string; extensions?: readonly string[] }[] = packageJSON.contributes?.languages ?? [];
    const found = known.find((language) => language.extensions?.includes(ending.toLowerCase()));
    if (found) return found.id;
  }
  return "plaintext";
}
