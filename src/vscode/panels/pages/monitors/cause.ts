import type { Text } from "../../../../core/text";
import type { Section, Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";

/** What the user can do about the state of a group, a lock or a cluster. */
export interface NextStep {
  readonly advice?: Text;
  /** Absent if nothing in the editor helps. Its `row` is needed only if that is not the open row. */
  readonly button?: { readonly id: string; readonly label: Text; readonly row?: string };
  /** A second button, where the evidence leaves the choice to the user. */
  readonly alternative?: NextStep["button"];
  /** One line of the data that the buttons are about. */
  readonly quote?: string;
}

export interface Cause extends NextStep, Pick<Sentence, "tone" | "rules"> {
  readonly finding: Text;
}

/** The box that the details of a monitored row begin with. */
export const writeCause = ({ alternative, quote, ...cause }: Cause, row: string, write: TableWriter): Section => ({
  kind: "cause",
  id: "cause",
  ...writeSentence(cause, row, write),
  ...(quote && { quote }),
  ...(alternative && { alternative: writeLink(alternative, row, write) }),
});

const writeLink = (button: NonNullable<NextStep["button"]>, row: string, write: TableWriter): Sentence["link"] => ({
  label: write.say(button.label),
  action: button.id,
  row: button.row ?? row,
});

/** A cause as a line with a link, for one that is not the row's main one. */
export const writeSentence = (
  { finding, advice, button, ...more }: Cause,
  row: string,
  write: TableWriter,
): Sentence => ({
  text: write.say(finding),
  ...more,
  ...(advice && { note: write.say(advice) }),
  ...(button && { link: writeLink(button, row, write) }),
});

/** The actions of the details without the cause's button, so that none is offered twice. */
export const withoutButton = (actions: readonly string[], { button, alternative }: NextStep): readonly string[] =>
  actions.filter((action) => action !== button?.id && action !== alternative?.id);

/** A section without the bare link that does the same as the cause's button. */
export function withoutLink(section: Section, { button }: NextStep): Section {
  if (section.kind !== "sentences" || !button) return section;
  const lines = section.lines.filter(({ text, link }) => text || link?.action !== button.id || link.row !== button.row);
  return { ...section, lines };
}

/** A section that shows only its title until it is clicked. */
export const collapse = <S extends Section>(section: S): S => ({ ...section, collapsed: true });
