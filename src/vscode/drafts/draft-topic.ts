// The topic of a record's draft. It is a field of the text, so a change can be undone, survives a reload, and leaves the
// other topic's own draft alone. The text may be invalid JSON, since it is being edited.
import { findNodeAtLocation, getNodeValue, type Node, parseTree } from "jsonc-parser";
import type { Address } from "../../core/address";
import { Failure } from "../../core/failure";
import { isFailureHeader, ORIGIN_HEADERS } from "../../core/frameworks/dead-letters";
import { text } from "../../core/text";

type Role = "key" | "value";

/** The formats of the key and the value, each as one line of JSON. */
export type Formats = ReadonlyMap<Role, string>;

const find = (node: Node | undefined, ...path: string[]): Node | undefined => node && findNodeAtLocation(node, path);
const toName = (node: Node | undefined): string | undefined =>
  node?.type === "string" && /^[\w.-]{1,249}$/.test(node.value) ? node.value : undefined;

export const toTopicAddress = (target: Address, topic: string): Address => ({ ...target, path: ["topics", topic] });

/** Where a draft is sent. @param opened the topic, partition or record that it was opened for */
export function resolveTopic(opened: Address, content: string): Address {
  const topic = content.includes('"topic"') ? toName(find(parseTree(content), "topic")) : undefined;
  return topic === undefined || topic === opened.path[1] ? opened : toTopicAddress(opened, topic);
}

/** The name and the value of a header, which is a property or an element of a list. */
const toPair = (header: Node) =>
  header.type === "property" ? (header.children ?? []) : [find(header, "key"), find(header, "value")];

/** The topic in which a dead letter failed last. Spring appends its headers at each failure. */
export function findOriginalTopic(content: string): string | undefined {
  const pairs = (find(parseTree(content), "headers")?.children ?? []).map(toPair);
  return ORIGIN_HEADERS.map((name) => pairs.findLast(([key]) => key?.value === name)?.[1])
    .map((value) => toName(value?.type === "array" ? value.children?.at(-1) : value))
    .find(Boolean);
}

/** The copy of a dead letter, addressed to the topic that it comes from. Any other record stays in its own. */
export function toOrigin(content: string, own: string | undefined): string {
  const origin = findOriginalTopic(content);
  return origin === undefined || origin === own ? content : withTopic(content, origin);
}

/** The draft without the headers that a framework has added because the record failed. */
export function asFirstAttempt(content: string): string {
  const headers = find(parseTree(content), "headers");
  const all = headers?.children ?? [];
  const kept = all.filter((header) => !isFailureHeader(`${toPair(header)[0]?.value}`));
  if (!headers || kept.length === all.length) return content;
  const [open, close] = headers.type === "array" ? "[]" : "{}";
  const lines = kept.map(({ offset, length }) => `\n    ${content.slice(offset, offset + length)}`);
  const json = kept.length ? `${open}${lines.join(",")}\n  ${close}` : "{}";
  return content.slice(0, headers.offset) + json + content.slice(headers.offset + headers.length);
}

/** The formats of another topic's template that differ from those that the draft names and uses. */
export function listOtherFormats(content: string, template: string): Formats {
  const [own, other] = [parseTree(content), parseTree(template)];
  const formats = new Map<Role, string>();
  for (const role of ["key", "value"] as const) {
    const [before, after] = [find(own, "format", role), find(other, "format", role)];
    const isUsed = (find(own, role)?.type ?? "null") !== "null";
    if (isUsed && before && after && toLine(before) !== toLine(after) && !keepsFormat(find(own, role), before, after))
      formats.set(role, toLine(after));
  }
  return formats;
}

/**
 * Whether a part is shown as bytes, or only looks so. Another format would write its Base64 or hex digits as content, or
 * such content as bytes. Only two schemas read it alike.
 */
function keepsFormat(part: Node | undefined, before: Node, after: Node): boolean {
  if (before.type === "string" && /(^|>)\s*(bytes|hex)\s*$/.test(before.value)) return true;
  const isBase64 = part?.type === "object" && part.children?.length === 1 && find(part, "base64")?.type === "string";
  return isBase64 && (before.type !== "object" || after.type !== "object");
}

const toLine = (node: Node): string => JSON.stringify(getNodeValue(node));

/**
 * The draft for another topic. Its partition is left to the key, since the same number may hold other keys there. A
 * replaced partition or format stays as a comment.
 */
export function withTopic(content: string, topic: string, formats: Formats = new Map()): string {
  const root = parseTree(content);
  if (root?.type !== "object")
    throw new Failure({
      code: "invalid",
      what: text("The draft is not a JSON object."),
      fix: text("Correct the problem that is marked in it."),
    });
  const name = JSON.stringify(topic);
  const named = find(root, "topic");
  const edits = [
    named
      ? { offset: named.offset, length: named.length, json: name }
      : { offset: root.offset + 1, length: 0, json: `\n  "topic": ${name},` },
  ];
  const replace = (node: Node | undefined, json: string) => {
    if (!node || toLine(node) === json) return;
    const before = toLine(node).replaceAll("*/", "*\\/");
    edits.push({ offset: node.offset, length: node.length, json: `${json} /* ${before} */` });
  };
  replace(find(root, "partition"), "null");
  for (const [role, json] of formats) replace(find(root, "format", role), json);
  return edits
    .sort((one, other) => other.offset - one.offset)
    .reduce((all, { offset, length, json }) => all.slice(0, offset) + json + all.slice(offset + length), content);
}
