import type { GroupSample } from "../../../../core/contract/lag";
import type { Program } from "../../../../core/contract/programs";
import type { Text } from "../../../../core/text";
import type { GroupActivity } from "../../../../features/lag/activity/activity";
import type { MemberNames } from "../../../../features/lag/member-name";
import type { GroupLag } from "../../../../features/lag/snapshot";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { Column, Row } from "../../../../webview/panel/protocol/table";
import type { TableWriter } from "../../frame/table-writer";
import type { GetRecord } from "./blocking-record";

/** What the details show beside the snapshot, and read on demand. */
export interface Extras {
  readonly programs?: readonly Program[];
  readonly getRecord?: GetRecord;
  /** The length of the past that is shown. */
  readonly periodMs?: number;
}

/** How the panel shows the rows of one kind. */
export interface KindView {
  /** The title of the first column, the tooltips of the shared ones, and the message for an empty table. */
  readonly words: Readonly<Record<"name" | "verdict" | "lag" | "timeLag" | "noRows", Text>>;
  /** Min pixels of the first column, if names are long. */
  readonly nameWidth?: number;
  /** What the lag counts, and the label of its line in the chart. */
  readonly unit: Text;
  readonly total?: Text;
  /** What its consumers are called, for their lane in the chart. */
  readonly readers: Text;
  /** Why only what was measured is known, if its server keeps no past. */
  readonly noPast?: Text;
  /** How the time lag is known, if not from a record's timestamp. */
  readonly timeLagMethod?: Text;
  /** The filters apart from the verdict. */
  readonly facets: readonly KindFacet[];
  /** The actions of a row apart from its watch and Find in Workspace. */
  actions(sample: GroupSample): readonly string[];
  summarize(rows: number): Text;
  /** A row's name. It takes only the ID, since a watch outlives its row. */
  formatName(id: string): string;
  /** What a program calls a row, if that is not its ID. */
  nameInCode?(id: string): string | undefined;
  /** The columns after the shared ones. */
  columns(write: TableWriter): readonly Column[];
  cells(group: GroupLag, write: TableWriter, closely: boolean): Row["cells"];
  /** The details between the verdict and the facts. */
  sections?(group: GroupLag, write: TableWriter, extras: Extras): readonly Section[];
  facts(sample: GroupSample): readonly (readonly [label: Text, value: Text | undefined])[];
  members(sample: GroupSample, write: TableWriter, names: MemberNames, activity?: GroupActivity): Section;
}

export interface KindFacet {
  readonly id: string;
  readonly label: Text;
  getValues(group: GroupLag): readonly string[];
  getLabel?(value: string): Text;
}
