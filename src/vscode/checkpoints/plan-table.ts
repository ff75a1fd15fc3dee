// The table of a restore's plan: a row for each group, and below it the items that differ.
import { RESTORE_ACTIONS, type RestoreAction, type RestoreGroup, sumCounts } from "../../core/edits/restore-groups";
import { matcher } from "../../core/names/matcher";
import { count, type Text, text, verbatim } from "../../core/text";
import type { PlannedRestore } from "../../observer/edits/checkpoints/plan-restore";
import { type LocatedDifference, listDifferences } from "../../observer/edits/checkpoints/plan-restore";
import type { Choices } from "../../webview/panel/protocol/messages";
import type { Row } from "../../webview/panel/protocol/table";
import type { Action, Tone } from "../../webview/shared/heading";
import type { TableWriter } from "../panels/frame/table-writer";
import { nameGroup } from "./restore-texts";

/** Items that a group shows for each action, until the table is narrowed to it. */
const FIRST_ITEMS = 4;

const ACTIONS: Readonly<Record<RestoreAction, { readonly word: Text; readonly tone: Tone }>> = {
  delete: { word: text("delete"), tone: "error" },
  trash: { word: text("move to trash"), tone: "warning" },
  replace: { word: text("replace"), tone: "warning" },
  move: { word: text("move offset"), tone: "warning" },
  add: { word: text("bring back"), tone: "ok" },
  expire: { word: text("wind back TTL"), tone: "info" },
  keep: { word: text("cannot be restored"), tone: "muted" },
};

const LEFT_OUT = { word: text("left out"), tone: "muted" } as const;

export interface PlanGroup {
  /** The same in every plan of a restore. */
  readonly id: string;
  readonly group: RestoreGroup;
  readonly place: string;
  /** The most destructive first. */
  readonly differences: readonly LocatedDifference[];
}

const rank = ({ action }: LocatedDifference): number => RESTORE_ACTIONS.indexOf(action);

/** Groups with deletions come first, the largest on top. Leaving one out does not move it. */
export function listGroups(planned: PlannedRestore): readonly PlanGroup[] {
  const sorted = listDifferences(planned).toSorted((one, other) => rank(one) - rank(other) || other.count - one.count);
  return [...Map.groupBy(sorted, ({ group }) => group)].map(([group, differences]) => {
    const place = differences[0]?.place ?? "";
    return { id: JSON.stringify([place, group.name, group.isExcluded]), group, place, differences };
  });
}

export function buildRows(groups: readonly PlanGroup[], { filter, facets }: Choices, write: TableWriter): Row[] {
  const [only] = facets.group ?? [];
  const matches = matcher(filter);
  return groups.flatMap((one) => {
    if (only !== undefined && one.id !== only) return [];
    const isWhole = !filter.trim() || matches(one.group.name) || matches(one.place);
    const items = one.differences.flatMap((difference) =>
      isWhole
        ? buildItemRows(one, difference, only === undefined ? FIRST_ITEMS : difference.count, write)
        : buildItemRows(one, selectItems(difference, matches), difference.count, write),
    );
    return items.length ? [buildGroupRow(one, write), ...items] : [];
  });
}

function selectItems(difference: LocatedDifference, matches: (name: string) => boolean): LocatedDifference {
  const items = difference.items.filter(({ name }) => matches(name));
  return { ...difference, items, count: items.length };
}

/** `delete: 3`, `replace: 1` */
export const formatActions = ({ differences }: PlanGroup, write: TableWriter): readonly string[] =>
  [...Map.groupBy(differences, ({ action }) => action)].map(([action, own]) =>
    write.say(text("{0}: {1}", ACTIONS[action].word, count(sumCounts(own)))),
  );

export const toChoice = ({ isLeftOut }: RestoreGroup, write: TableWriter): Action =>
  isLeftOut
    ? { id: "include", label: write.say(text("Include")) }
    : { id: "leaveOut", label: write.say(text("Leave Out")) };

function buildGroupRow(planGroup: PlanGroup, write: TableWriter): Row {
  const { id, group, place } = planGroup;
  const counts = formatActions(planGroup, write).join(" · ");
  const { id: action, label } = toChoice(group, write);
  const tone = group.isLeftOut ? "muted" : undefined;
  return {
    id,
    cells: {
      name: { ...write.cell(nameGroup(group), { tone }), suffix: `· ${place}` },
      action: group.isLeftOut ? write.cell(LEFT_OUT.word, { tone, title: counts }) : { text: counts, title: counts },
      choice: { text: label, link: action },
    },
    actions: [action],
  };
}

function buildItemRows(
  { id: parent, group }: PlanGroup,
  { action, noun, count: total, items }: LocatedDifference,
  max: number,
  write: TableWriter,
): Row[] {
  const { word, tone } = group.isLeftOut ? LEFT_OUT : ACTIONS[action];
  const toId = (suffix: number | string) => `${parent}\n${action} ${noun} ${suffix}`;
  const rows = items.slice(0, max).map(
    ({ name, detail }, at): Row => ({
      id: toId(at),
      parent,
      cells: {
        name: write.cell(verbatim(name), { tone: group.isLeftOut ? tone : undefined }),
        action: write.cell(detail && !group.isLeftOut ? text("{0} · {1}", word, detail) : word, { tone }),
      },
    }),
  );
  const rest = total - rows.length;
  if (rest === 0) return rows;
  const canShow = items.length > rows.length;
  const more = canShow ? text("and {0} more", count(rest)) : text("and {0} more, which are not listed", count(rest));
  const cells = { name: write.cell(more, { tone: canShow ? undefined : "muted" }), action: write.cell(word, { tone }) };
  return [...rows, { id: toId("more"), parent, cells, ...(canShow && { link: "showGroup" }) }];
}

/** The ID of the group that a row is, or is in. */
export const toGroupId = (row: string): string => row.split("\n")[0] ?? "";
