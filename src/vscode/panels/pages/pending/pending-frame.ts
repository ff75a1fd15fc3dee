import { type Address, shownPath } from "../../../../core/address";
import type { Edit } from "../../../../core/contract/edit";
import type { GroupSample } from "../../../../core/contract/lag";
import { ALL_PENDING, OF_CONSUMER, type PendingRow } from "../../../../core/contract/pending";
import { count, duration, type LocaleContext, plural, type Text, text } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import type { ListSnapshot } from "../../../../features/lag/list-feed";
import { streamFigures } from "../../../../features/lag/snapshot";
import type { Fact, Tabs } from "../../../../webview/shared/heading";
import type { FrameParts } from "../../frame/kind";
import { TableWriter } from "../../frame/table-writer";
import { toActionOnAll } from "../jobs/job-actions";
import {
  buildLagAction,
  buildOpenAction,
  describeAge,
  describeMatching,
  describeVerdict,
  describeWholeTab,
  LIST_ACTIONS,
} from "../jobs/list-page";

/** A tab's ID is the answer `entries` of an edit of all its rows. */
export type PendingSnapshot = ListSnapshot<PendingRow, string>;

const declare = (id: string, title: Text): Edit => ({ id, title, on: [], group: "change" });

/** The edits of a stream's group. Each is an action with the same ID. */
export const CLAIM = declare("claim", text("Claim…"));
export const ACKNOWLEDGE = declare("acknowledge", text("Acknowledge…"));
export const SET_POSITION = declare("setPosition", text("Set Position…"));

const ON_ALL = [
  { id: ACKNOWLEDGE.id, label: (amount: Text) => text("Acknowledge All ({0})…", amount) },
  { id: CLAIM.id, label: (amount: Text) => text("Claim All ({0})…", amount) },
];

/** The consumers that get a tab, those with the most entries. The filter finds the others. */
const MAX_CONSUMERS = 8;

export function buildPendingFrame(reader: LocaleContext, page: Address, snapshot?: PendingSnapshot): FrameParts {
  const write = new TableWriter(reader);
  const [db, stream = "", name = ""] = page.path;
  const toAction = ({ id, title }: Edit) => ({ id, label: write.say(title) });
  const total = snapshot && countPending(snapshot, snapshot.tab);
  const badge = write.say(text("Group of the stream {0}", shownPath([stream])));
  return {
    heading: {
      name: shownPath([name]),
      icon: "checklist",
      badge: db === "0" ? badge : `${badge} · db${db}`,
      facts: snapshot ? listFacts(snapshot, write) : [],
      switcher: { id: LIST_ACTIONS.switch, label: write.say(text("Switch Group…")) },
      buttons: [buildLagAction(write)],
      menu: [toAction(SET_POSITION)],
    },
    tabs: snapshot && buildTabs(snapshot, write),
    columns: [
      write.column("id", text("ID"), { minWidth: 150, essential: true, isName: true }),
      write.column("consumer", text("Consumer"), { minWidth: 100, priority: 3 }),
      {
        ...write.figures("idle", text("Idle for"), 96, text("The time since the entry was last delivered or claimed.")),
        priority: 2,
      },
      { ...write.figures("deliveries", text("Deliveries"), 90), priority: 1 },
      write.column("fields", text("Fields"), { grow: 4, minWidth: 140, priority: 1, holdsFields: true }),
      write.column("added", inSense("time", text("Added")), {
        minWidth: 104,
        help: text("The time since the entry was added, based on its ID."),
      }),
    ],
    actions: [
      { ...toAction(CLAIM), icon: "arrow-right", hasLabel: true },
      { ...toAction(ACKNOWLEDGE), icon: "check", hasLabel: true },
      buildOpenAction(write),
    ],
    ...(snapshot?.list?.items.size && {
      selection: [
        {
          id: ACKNOWLEDGE.id,
          label: write.say(text("Acknowledge {0} Entries…")),
          labelForOne: write.say(text("Acknowledge 1 Entry…")),
          matching: describeMatching(text("Acknowledge {0} Matching…"), snapshot, write),
        },
        {
          id: CLAIM.id,
          label: write.say(text("Claim {0} Entries…")),
          labelForOne: write.say(text("Claim 1 Entry…")),
          matching: describeMatching(text("Claim {0} Matching…"), snapshot, write),
          isPrimary: true,
        },
      ],
      toolbar: ON_ALL.map(({ id, label }) => ({
        id: toActionOnAll(id),
        ...describeWholeTab(label, total ? count(total) : undefined, snapshot, write),
      })),
    }),
    filterLabel: write.say(text("Filter pending entries")),
    noRows: write.say(snapshot?.list ? text("No entry is pending here.") : text("The pending entries were not read.")),
  };
}

const findConsumer = (sample: GroupSample | undefined, tab: string) =>
  sample?.members?.find(({ id }) => OF_CONSUMER + id === tab);

/** The number of entries in a tab, if it is known. */
export function countPending({ group }: PendingSnapshot, tab: string): number | undefined {
  const holder = group && (tab === ALL_PENDING ? streamFigures(group.sample) : findConsumer(group.sample, tab));
  return holder?.pending === undefined ? undefined : Number(holder.pending);
}

function buildTabs(snapshot: PendingSnapshot, write: TableWriter): Tabs {
  const { group, tab: selected } = snapshot;
  const consumers = (group?.sample.members ?? [])
    .toSorted(({ pending: one = 0n }, { pending: other = 0n }) => Number(other - one))
    .slice(0, MAX_CONSUMERS)
    .map(({ id }) => OF_CONSUMER + id);
  // Sorted by name, so that the tabs stay in place while the counts change.
  const all = [...new Set([ALL_PENDING, ...[...consumers, selected].sort()])].map((id) => {
    const pending = countPending(snapshot, id);
    return {
      id,
      label: id === ALL_PENDING ? write.say(text("All Pending")) : shownPath([id.slice(OF_CONSUMER.length)]),
      count: pending === undefined ? undefined : write.say(count(pending)),
    };
  });
  return { all, selected };
}

function listFacts(snapshot: PendingSnapshot, write: TableWriter): readonly Fact[] {
  const { group, tab } = snapshot;
  const { consumers, undelivered, isExact } = (group && streamFigures(group.sample)) ?? {};
  const { idle } = findConsumer(group?.sample, tab) ?? {};
  const figures = [
    consumers !== undefined && plural(consumers, "1 consumer", "{0} consumers"),
    undelivered !== undefined &&
      text("{0} undelivered", isExact ? count(undelivered) : text("≈ {0}", count(undelivered))),
    idle !== undefined && text("This consumer has been idle for {0}", duration(idle)),
  ];
  return [
    ...describeVerdict(group, write),
    ...figures.flatMap((figure) => (figure ? write.fact(figure) : [])),
    ...describeAge(snapshot, write),
  ];
}
