import type { CollectionType } from "../../../core/contract/entries";
import { type LocaleContext, type Text, text } from "../../../core/text";
import type { EntriesSnapshot, EntryQuery } from "../../../features/entries/entry-list";
import type { Choices } from "../../../webview/panel/protocol/messages";
import type { Column } from "../../../webview/panel/protocol/table";
import type { Action } from "../../../webview/shared/heading";
import type { FrameParts } from "../kind";
import { TableWriter } from "../table-writer";

type Named = readonly [id: string, label: Text];

/** What differs between the types. The first view is the default. */
const LAYOUTS: Readonly<Record<CollectionType, { find: Text; views: readonly Named[]; goTo: readonly Named[] }>> = {
  hash: {
    find: text("Find Field"),
    views: [
      ["names", text("Find in Fields")],
      ["values", text("Find in Fields and Values")],
    ],
    goTo: [],
  },
  list: {
    find: text("Find in Values"),
    views: [
      ["forward", text("First to Last")],
      ["reversed", text("Last to First")],
    ],
    goTo: [["goToIndex", text("Go to Index…")]],
  },
  set: { find: text("Find Member"), views: [], goTo: [] },
  zset: {
    find: text("Find Member"),
    views: [
      ["forward", text("Highest First")],
      ["reversed", text("Lowest First")],
      ["coordinates", text("Decode as Coordinates")],
    ],
    goTo: [
      ["goToRank", text("Go to Rank…")],
      ["goToScore", text("Go to Score…")],
    ],
  },
  stream: {
    find: text("Find in IDs and Fields"),
    views: [
      ["forward", text("Newest First")],
      ["reversed", text("Oldest First")],
    ],
    goTo: [["goToId", text("Go to ID or Time…")]],
  },
};

export const buildQuery = ({ filter, view }: Choices): EntryQuery => ({
  find: filter.trim(),
  inValues: view === "values",
  reversed: view === "reversed",
});

export function entryFrame(reader: LocaleContext, snapshot?: EntriesSnapshot): FrameParts {
  const write = new TableWriter(reader);
  const frame = { readsOnce: true, finds: true, noRows: write.say(noRowsText(snapshot)) };
  if (!snapshot) return { ...frame, columns: [], actions: [] };
  const { type, edits, query, rest, dropped } = snapshot;
  const { find, views, goTo } = LAYOUTS[type];
  const action = (id: string, label: Text | undefined, icon?: string): Action[] =>
    label ? [{ id, label: write.say(label), ...(icon && { icon }) }] : [];
  return {
    ...frame,
    filterLabel: write.say(find),
    // Sorting the loaded rows would look like sorting the collection.
    columns: buildColumns(type, write).map((column) => ({ ...column, sortable: false })),
    ...(views.length ? { views: views.map(([id, label]) => ({ id, label: write.say(label) })) } : {}),
    actions: [
      { id: "open", label: write.say(text("Open Value")), icon: "go-to-file", isDefault: true },
      ...action("change", edits.change?.title, "edit"),
      ...action("delete", edits.delete?.title, "trash"),
      ...action("copy", text("Copy Value"), "copy"),
    ],
    toolbar: [
      ...action("add", edits.add?.title, "add"),
      ...(query.find ? [] : goTo.flatMap(([id, label]) => action(id, label))),
      ...(dropped || (query.start && !query.find) ? action("firstRows", text("First Rows"), "arrow-up") : []),
      ...(rest === "full" ? action("nextRows", text("Next Rows"), "arrow-down") : []),
      ...action("document", text("Open as JSON"), "json"),
    ],
  };
}

function noRowsText(snapshot: EntriesSnapshot | undefined): Text {
  if (!snapshot?.query.find) return text("No entries");
  if (snapshot.rest !== "end") return text("No match so far.");
  if (snapshot.type !== "hash" || snapshot.query.inValues) return text("No entry matches.");
  return text("No field matches. To search the values too, choose “Find in Fields and Values”.");
}

function buildColumns(type: CollectionType, write: TableWriter): readonly Column[] {
  const wide = (id: string, label: Text, grow: number) =>
    write.column(id, label, { grow, minWidth: 120, essential: true });
  const narrow = (id: string, label: Text, minWidth: number) => ({ ...write.figures(id, label, minWidth), grow: 0 });
  const value = wide("value", text("Value"), 6);
  const content = [
    write.column("format", text("Format"), { minWidth: 90, optional: true }),
    narrow("size", text("Size"), 80),
  ];
  const member = wide("name", text("Member"), 6);
  switch (type) {
    case "hash":
      return [
        wide("name", text("Field"), 3),
        value,
        {
          ...narrow("ttl", text("TTL"), 90),
          optional: true,
          help: write.say(text("The field's own time to live when the table was opened or refreshed.")),
        },
        ...content,
      ];
    case "list":
      return [{ ...narrow("position", text("Index"), 70), essential: true }, value, ...content];
    case "set":
      return [member, ...content];
    case "zset":
      return [
        { ...narrow("position", text("Rank"), 70), help: write.say(text("Counted from 0, in the order shown.")) },
        { ...narrow("score", text("Score"), 110), essential: true, views: ["forward", "reversed"] },
        { ...narrow("longitude", text("Longitude"), 110), essential: true, views: ["coordinates"] },
        { ...narrow("latitude", text("Latitude"), 110), essential: true, views: ["coordinates"] },
        member,
      ];
    case "stream":
      return [
        write.column("id", text("ID"), { grow: 0, minWidth: 150, essential: true }),
        write.column("time", text("Time"), {
          grow: 0,
          minWidth: 190,
          optional: true,
          help: text("The first part of the ID, which is the time unless the producer chose the ID."),
          priority: 1,
          narrow: { minWidth: 120 },
        }),
        wide("value", text("Fields and Values"), 6),
      ];
  }
}
