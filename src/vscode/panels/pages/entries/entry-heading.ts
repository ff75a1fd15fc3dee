import { shownPath } from "../../../../core/address";
import type { CollectionType } from "../../../../core/contract/entries";
import { size, type Text, text, timestamp } from "../../../../core/text";
import { COLLECTION_WORDS } from "../../../../core/wording/collection-words";
import type { FollowedSnapshot } from "../../../../features/entries/followed-entries";
import type { Action, Fact, Heading } from "../../../../webview/shared/heading";
import type { TableWriter } from "../../frame/table-writer";

const ICONS: Readonly<Record<CollectionType, string>> = {
  hash: "table",
  list: "list-ordered",
  set: "list-unordered",
  zset: "graph",
  stream: "pulse",
};

/** @param path the labels of the database and the key */
export function buildHeading(write: TableWriter, path: readonly string[], snapshot?: FollowedSnapshot): Heading {
  const name = shownPath(path.slice(-1)) || '""';
  const database: Fact = { text: shownPath(path.slice(0, -1)) };
  if (!snapshot) return { name, icon: "key", facts: [database] };
  const { type, total, memory, origin, edits, goneAt } = snapshot;
  const words = COLLECTION_WORDS[type];
  const subject = { name, icon: ICONS[type], badge: write.say(words.name) };
  if (goneAt !== undefined)
    return { ...subject, facts: [write.fact(text("No longer on the server"), { tone: "warning" }), database] };
  const action = (id: string, label: Text, icon?: string): Action => ({ id, label: write.say(label), icon });
  const bytes = snapshot.isMemorySampled ? text("~{0}", size(memory ?? 0)) : size(memory ?? 0);
  const add = edits.add && action("add", edits.add.title);
  return {
    ...subject,
    facts: [
      write.fact(total === undefined ? text("unknown length") : words.count(total)),
      { ...describeExpiry(write, snapshot), action: action("setTtl", text("Set Time to Live…"), "edit") },
      ...(memory === undefined ? [] : [write.fact(bytes, { title: text("{0} in memory", bytes) })]),
      database,
      ...(origin ? [{ text: write.say(origin.label), tone: "info" as const }] : []),
    ],
    // A read-only profile does not invite edits.
    primary: edits.isReadOnly ? undefined : add,
    buttons: [action("document", text("Open as JSON"), "json"), action("deleteKey", text("Delete Key…"), "trash")],
    menu: [
      ...(add && edits.isReadOnly ? [add] : []),
      ...(add && type !== "stream" ? [action("addFromFile", text("Add from a File…"))] : []),
      action("rename", text("Rename…")),
      action("reveal", text("Show in Tree")),
    ],
  };
}

function describeExpiry(write: TableWriter, { expiresAt }: FollowedSnapshot): Fact {
  if (expiresAt === undefined) return write.fact(text("TTL unknown"));
  if (expiresAt === "never") return write.fact(text("Never expires"));
  const title = timestamp(expiresAt);
  return expiresAt > write.reader.now
    ? write.fact(text("Expires in {0}"), { value: { until: expiresAt }, title })
    : write.fact(text("Expired, unless it was renewed"), { tone: "warning", title });
}
