// The Fields tab of a page or a data file, as data. The host formats every figure.
import { translate } from "./text";

/** A number or a value, with the rows that it stands for. */
export interface Figure {
  readonly text: string;
  /** How often a value occurs, which follows it. */
  readonly amount?: string;
  /** The tooltip. */
  readonly title?: string;
  /** Finds its rows. It is absent if no condition finds exactly those. */
  readonly condition?: string;
  /** True: it stands out. */
  readonly isOdd?: boolean;
}

export interface FieldRow {
  /** As a condition takes it. */
  readonly path: string;
  /** The share of the items that have the field, from 0 to 1. */
  readonly share: number;
  readonly present: Figure;
  readonly types: readonly Figure[];
  /** The type that a file declares, if that says more. */
  readonly declared?: string;
  /** The smallest and the largest value. The height of a bar between them is from 0 to 1. */
  readonly range?: {
    readonly min: Figure;
    readonly bars: readonly (Figure & { readonly height: number })[];
    readonly max: Figure;
  };
  readonly values: readonly Figure[];
  /** The lines below the row, while it is unfolded. */
  readonly details: readonly { readonly label: string; readonly figures: readonly Figure[] }[];
  /** The field's name in `Choices.fields`, if it can have a column. */
  readonly column?: string;
  /** True if items can be counted by it. */
  readonly isCountable?: boolean;
}

export interface FieldsView {
  /** What was covered: "Fields of all 6,000 records". */
  readonly title: string;
  /** "paused": there is more to read, on request. */
  readonly state: "reading" | "paused" | "done";
  /** A sentence for each field that is odd. */
  readonly oddities: readonly Figure[];
  readonly rows: readonly FieldRow[];
  /** The entries of “Copy as Type”. */
  readonly types: readonly { readonly id: string; readonly label: string }[];
  /** It is shown if there are no rows. */
  readonly empty: string;
}

/** The ID of the Fields tab of a panel. */
export const FIELDS_TAB = "fields";

/** The action of “Copy as Type”. Its row is the ID of one of `FieldsView.types`. */
export const COPY_TYPE = "copyType";

export const FIELD_WORDS = {
  fieldsTab: translate("Fields"),
  field: translate("Field"),
  present: translate("Present"),
  type: translate("Type"),
  values: translate("Values"),
  copyAsType: translate("Copy as Type"),
  readRest: translate("Read the Rest"),
  stop: translate("Stop"),
  showAsColumn: translate("Show as Column"),
  countByField: translate("Count by This Field"),
  copyPath: translate("Copy Path"),
};
export type FieldWords = Readonly<Record<keyof typeof FIELD_WORDS | "showRows", string>>;
