import { type Document, isAlias, isCollection, isNode, isPair, isScalar, LineCounter, parseAllDocuments } from "yaml";
import { text } from "../../core/text";
import { skipped } from "./context";

const MAX_NODES = 100_000;
/** A text counts as one more node for so many characters, since an alias repeats it too. */
const NODE_LENGTH = 40;
const MAX_ALIASES = 2_000;
const MAX_DEPTH = 64;

/** Whether a file is for Kubernetes, Helm or OpenAPI, whatever its name. */
export const isManifest = (content: string): boolean =>
  /^(apiVersion:|(openapi|swagger): *["']?\d|\{\{)/m.test(content) && !/^(spring|services)\b/m.test(content);

/**
 * Parses all documents of a file. Scalars stay strings, so that the password `0123` is not the number 123.
 * @param prepare can act on tags, which the result does not have
 */
export function parseYaml(content: string, prepare?: (document: Document) => void): readonly unknown[] {
  const lineCounter = new LineCounter();
  const documents = parseAllDocuments(content, {
    schema: "failsafe",
    customTags: ["null"],
    merge: true,
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: "error",
    lineCounter,
  });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error) throw skipped(text("Invalid {0} in line {1}.", "YAML", lineCounter.linePos(error.pos[0]).line));
  checkExpansion(documents);
  return documents.map((document) => {
    prepare?.(document);
    return document.toJS({ maxAliasCount: -1 });
  });
}

/** Bounds the size with all aliases expanded. The library's limit counts aliases only, and allows cycles. */
function checkExpansion(documents: readonly Document[]): void {
  const sizes = new Map<string, number>();
  let nodes = 0;
  let aliases = 0;
  const measure = (node: unknown, depth: number): void => {
    const start = nodes;
    const anchor = isNode(node) ? node.anchor : undefined;
    if (anchor) sizes.set(anchor, Infinity);
    if (isAlias(node)) aliases++;
    nodes += isAlias(node) ? (sizes.get(node.source) ?? 1) : 1;
    if (isScalar(node)) nodes += Math.floor(String(node.value).length / NODE_LENGTH);
    if (nodes > MAX_NODES || aliases > MAX_ALIASES || depth > MAX_DEPTH)
      throw skipped(text("The YAML has too many aliases or levels."));
    const children = isPair(node) ? [node.key, node.value] : isCollection(node) ? node.items : [];
    for (const child of children) measure(child, depth + 1);
    if (anchor) sizes.set(anchor, nodes - start);
  };
  for (const { contents } of documents) measure(contents, 0);
}
