import type { CollectionType } from "../../../../core/contract/entries";
import { classifyInput } from "../../../../core/expression/classify-input";
import { type LocaleContext, type Text, text, timestamp } from "../../../../core/text";
import type { EditHistory } from "../../../../features/entries/edit-history";
import type { EntriesSnapshot, EntryQuery } from "../../../../features/entries/entry-list";
import type { FollowedSnapshot, FollowObstacle } from "../../../../features/entries/followed-entries";
import { mayBeGeohashes } from "../../../../features/entries/geohash";
import type { Choices } from "../../../../webview/panel/protocol/messages";
import type { Column } from "../../../../webview/panel/protocol/table";
import type { Action } from "../../../../webview/shared/heading";
import type { FrameParts } from "../../frame/kind";
import { TableWriter } from "../../frame/table-writer";
import { buildNewRow, buildSelection, describeLastEdit } from "./edit-controls";
import { buildHeading } from "./entry-heading";
import { withInstead } from "./entry-rows";

type Named = readonly [id: string, label: Text];

/** What differs between the types. The first view is the default. */
const LAYOUTS: Readonly<Record<CollectionType, { find: Text; views: readonly Named[]; goTo: readonly Named[] }>> = {
  hash: {
    find: text("Find a field, or type a condition"),
    views: [
      ["names", text("Find in Fields")],
      ["values", text("Find in Fields and Values")],
    ],
    goTo: [],
  },
  list: {
    find: text("Find in elements, or type a condition"),
    views: [
      ["forward", text("First to Last")],
      ["reversed", text("Last to First")],
    ],
    goTo: [["goToIndex", text("Go to Index…")]],
  },
  set: { find: text("Find a member, or type a condition"), views: [], goTo: [] },
  zset: {
    find: text("Find a member, or type a condition"),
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
    find: text("Find in entries, or type a condition"),
    views: [
      ["forward", text("Newest First")],
      ["reversed", text("Oldest First")],
    ],
    goTo: [["goToId", text("Go to ID or Time…")]],
  },
};

const OBSTACLES: Readonly<Record<Exclude<FollowObstacle, "stopped">, Text>> = {
  trace: text("On this server, each read marks the key as recently used, or is logged as a refused command."),
  setting: text("The setting “Live Trees” turns following off for this profile."),
  size: text("A large key is followed only on request."),
};

/** @param switched a text that the user wants read the other way: a condition as text, or a text as a condition */
export function buildQuery({ filter, view }: Choices, timeZone: string | undefined, switched?: string): EntryQuery {
  const find = filter.trim();
  const condition = classifyInput(find).isCondition !== (find === switched) ? { timeZone } : undefined;
  return { find, condition, inValues: view === "values", reversed: view === "reversed" };
}

/** What a frame depends on besides the snapshot. */
interface PageState {
  readonly view?: string;
  readonly history?: EditHistory;
  /** True: the user has turned off the question for single cells. */
  readonly skipsQuestion?: boolean;
  /** True while “Notify on Match” waits for this key. */
  readonly notifies?: boolean;
}

/** @param path the labels of the database and the key */
export function entryFrame(
  reader: LocaleContext,
  path: readonly string[],
  snapshot?: FollowedSnapshot,
  { view, history, skipsQuestion, notifies }: PageState = {},
): FrameParts {
  const write = new TableWriter(reader);
  const frame = {
    heading: buildHeading(write, path, snapshot),
    filtering: "find" as const,
    noRows: write.say(noRowsText(snapshot)),
  };
  if (!snapshot) return { ...frame, updates: "onRequest", columns: [], actions: [] };
  const { type, edits, query, dropped, obstacle } = snapshot;
  const { find, goTo } = LAYOUTS[type];
  const views = LAYOUTS[type].views.filter(
    ([id]) => id !== "coordinates" || id === view || mayBeGeohashes(snapshot.entries.map(({ score }) => Number(score))),
  );
  const action = (id: string, label: Text | undefined, more: Partial<Action> = {}): Action[] =>
    label ? [{ id, label: write.say(label), ...more }] : [];
  const isLater = dropped > 0 || (query.start !== undefined && !query.find);
  const toolbar = [
    ...(type === "stream" ? action("showLag", text("Consumer Groups")) : []),
    ...(isLater ? action("firstRows", text("First Rows"), { icon: "arrow-up" }) : []),
    ...(obstacle && obstacle !== "stopped"
      ? action("follow", text("Live"), { icon: "play", title: write.say(OBSTACLES[obstacle]) })
      : []),
  ];
  const bell = notifies
    ? action("notify", text("Stop Waiting for a Match"), { icon: "bell-slash" })
    : action("notify", text("Notify on Match"), { icon: "bell" });
  const selection = buildSelection(snapshot, write);
  const menu = [
    // The button for the matches takes the place of the toolbar's.
    ...(query.find && selection ? toolbar : []),
    ...(query.find ? [] : goTo.flatMap(([id, label]) => action(id, label))),
    ...(frame.heading.menu ?? []),
    ...(skipsQuestion ? action("askAgain", text("Ask Before Changing a Cell")) : []),
  ];
  return {
    ...frame,
    heading: { ...frame.heading, menu, buttons: [...bell, ...(frame.heading.buttons ?? [])] },
    updates: obstacle === undefined ? undefined : "onRequest",
    filterLabel: write.say(find),
    filterMode: describeMode(query, write),
    columns: withInstead(buildColumns(snapshot, write), snapshot, write),
    ...(views.length ? { views: views.map(([id, label]) => ({ id, label: write.say(label) })) } : {}),
    actions: [
      ...action("copy", text("Copy Value"), { icon: "copy" }),
      ...action("change", edits.change?.title, { icon: "edit" }),
      ...action("delete", edits.delete?.title, { icon: "trash", isDelete: true }),
      ...action("open", text("Open in Editor"), { icon: "go-to-file", hasLabel: true }),
    ],
    toolbar,
    selection,
    newRow: buildNewRow(snapshot, write),
    lastEdit: history && describeLastEdit(history, write),
  };
}

/** Says how the text in the box was understood. A click on it switches that. */
function describeMode({ find, condition }: EntryQuery, write: TableWriter): Action | undefined {
  if (!find) return undefined;
  const [label, title] = condition
    ? [text("Condition"), text("This is read as a condition on fields. Click to search for it as text.")]
    : [text("Text"), text("This is searched for as text. Click to read it as a condition on fields.")];
  return { id: "switchMode", label: write.say(label), title: write.say(title) };
}

function noRowsText(snapshot: EntriesSnapshot | undefined): Text {
  if (snapshot?.goneAt !== undefined) {
    const { expiresAt, goneAt, type } = snapshot;
    if (typeof expiresAt === "number" && expiresAt <= goneAt)
      return text("The key no longer exists. It was set to expire at {0}.", timestamp(expiresAt));
    return type === "stream"
      ? text("The key no longer exists.")
      : text("The key no longer exists. It was removed, or has become empty.");
  }
  if (!snapshot?.query.find) return text("No entries");
  const { type, rest, query } = snapshot;
  if (rest !== "end") return text("No match so far.");
  if (type !== "hash" || query.inValues || query.condition) return text("Nothing matches.");
  return text("No field matches. To search the values too, choose “Find in Fields and Values”.");
}

const LOWEST_FIRST = { ascending: "forward", descending: "reversed" };
const HIGHEST_FIRST = { ascending: "reversed", descending: "forward" };

/** Pixels of a digit, and of a cell's padding. */
const [DIGIT, PADDING] = [8, 28];

function buildColumns({ type, entries }: EntriesSnapshot, write: TableWriter): readonly Column[] {
  const wide = (id: string, label: Text, grow: number) =>
    write.column(id, label, { grow, minWidth: 120, essential: true, showsMatches: true });
  const narrow = (id: string, label: Text, minWidth: number) => ({ ...write.figures(id, label, minWidth), grow: 0 });
  const value = { ...wide("value", text("Value"), 6), holdsFields: true };
  const date = write.column("date", text("As Date"), {
    grow: 0,
    minWidth: 190,
    narrow: { minWidth: 120 },
    optional: true,
    help: text("The number in this row, if it can be read as a time since 1970."),
  });
  const content = [
    write.column("format", text("Format"), { minWidth: 90, optional: true }),
    { ...narrow("size", text("Size"), 80), optional: true },
  ];
  const member = { ...wide("name", text("Member"), 6), holdsFields: true };
  const scoreWidth = Math.max(10, ...entries.map(({ score = "" }) => score.length)) * DIGIT + PADDING;
  switch (type) {
    case "hash":
      return [
        { ...wide("name", text("Field"), 2), isName: true },
        value,
        date,
        {
          ...narrow("ttl", text("TTL"), 110),
          optional: entries.every(({ expiresAt }) => expiresAt === undefined),
          help: write.say(text("The field's own time to live.")),
        },
        ...content,
      ];
    case "list":
      return [
        { ...narrow("position", text("Index"), 80), essential: true, orders: LOWEST_FIRST },
        value,
        date,
        ...content,
      ];
    case "set":
      return [member, date, ...content];
    case "zset":
      return [
        { ...narrow("position", text("Rank"), 70), help: write.say(text("Counted from 0, in the order shown.")) },
        {
          ...narrow("score", text("Score"), scoreWidth),
          essential: true,
          orders: HIGHEST_FIRST,
          views: ["forward", "reversed"],
        },
        { ...narrow("longitude", text("Longitude"), 110), essential: true, views: ["coordinates"] },
        { ...narrow("latitude", text("Latitude"), 110), essential: true, views: ["coordinates"] },
        member,
        date,
      ];
    case "stream":
      return [
        write.column("id", text("ID"), { grow: 0, minWidth: 164, essential: true, orders: HIGHEST_FIRST }),
        write.column("time", text("Time"), {
          grow: 0,
          minWidth: 190,
          optional: true,
          help: text("The first part of the ID, which is the time unless the producer chose the ID."),
          priority: 1,
          orders: HIGHEST_FIRST,
          narrow: { minWidth: 120 },
        }),
        { ...value, label: write.say(text("Fields and Values")) },
      ];
  }
}
