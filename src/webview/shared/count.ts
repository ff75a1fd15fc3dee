import { GRID_WORDS } from "./grid-words";
import { figure, translate } from "./text";

/** What the user counts, in Search or in a table. */
export interface CountChoices {
  /** the fields or columns whose values make a group */
  readonly by: readonly string[];
  /** the field or column of sum, min, max and mean */
  readonly measure?: string;
  readonly onlyDuplicates: boolean;
  /** the group whose rows are shown instead of the groups */
  readonly group?: { readonly id: string; readonly label: string };
}

export interface GroupRow {
  /** the same for these values in any count */
  readonly id: string;
  /** each in one line */
  readonly values: readonly (string | null)[];
  readonly count: number;
  /** sum, min, max and mean; absent if the group has no number */
  readonly figures?: readonly string[];
}

/** The groups of a count so far, largest first. */
export interface GroupsView extends Pick<CountChoices, "by" | "measure"> {
  readonly groups: readonly GroupRow[];
  /** the number of counted items, which shares refer to */
  readonly total: number;
  /** "265 items in 3 groups" */
  readonly summary: string;
  /** present while the groups can still change */
  readonly isReading?: true;
  /** what the groups lack, apart from what was not read */
  readonly warning?: string;
  /** present if there are more groups than are listed */
  readonly cut?: string;
  /** shown if there are no groups */
  readonly empty: string;
}

export const COUNT_WORDS = {
  ...GRID_WORDS,
  count: translate("Count"),
  countByColumn: translate("Count by This Column"),
  onlyDuplicates: translate("Only Duplicates"),
  alsoByColumn: translate("Also Count by This Column"),
  countBy: translate("Count by"),
  andBy: translate("And by (optional)"),
  measure: translate("Sum, min, max and mean of (optional)"),
  countedBy: translate("Count by {0}"),
  measured: translate("Sum of {0}"),
  removeChip: translate("Remove “{0}”"),
  backToGroups: translate("Back to Groups"),
  showRows: translate("Show Rows"),
  groups: translate("Groups"),
  share: translate("Share"),
  min: translate("Min"),
  max: translate("Max"),
  mean: translate("Mean"),
};
export type CountWords = Readonly<Record<keyof typeof COUNT_WORDS, string>>;

/** Identifies what a count computes. Choices with the same key are served from the same groups. */
export const countKey = ({ by, measure }: Pick<CountChoices, "by" | "measure">): string =>
  JSON.stringify([by, measure]);

/** The choices that show the rows of a group. */
export function openGroup(count: CountChoices, { id, values }: GroupRow): CountChoices {
  const label = values.map((value, at) => `${count.by[at]} = ${value}`).join(", ");
  return { ...count, group: { id, label } };
}

/** A part as a percentage. Only nothing is 0%, and only everything is 100%. */
export function formatShare(part: number, format: Intl.NumberFormat): string {
  if (part > 0 && part < 0.001) return `< ${format.format(0.001)}`;
  return part < 1 && part > 0.999 ? `> ${format.format(0.999)}` : format.format(part);
}

/** The figures with thousands separators and all their digits. Without a sum, min and max are no numbers. */
export function formatFigures({ figures }: GroupRow, locale: string): readonly string[] | undefined {
  if (!figures?.[0]) return figures;
  const decimalMark = figure(0.5, locale).charAt(1);
  return figures.map((digits) => {
    const [, sign, whole, fraction] = /^(-?)(\d+)(?:\.(\d+))?$/.exec(digits) ?? [];
    return whole ? `${sign}${figure(BigInt(whole), locale)}${fraction ? decimalMark + fraction : ""}` : digits;
  });
}
