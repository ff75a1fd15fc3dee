import { commands } from "vscode";
import { search } from "../../features/features";
import { SECTION } from "../settings";

/** The argument with which “Find Everywhere” asks for neither a text nor places. */
export interface WantedText {
  readonly type: "text";
  readonly text: string;
  /** Absent: the user chooses, if there are several. */
  readonly profile?: string;
}

/** Searches the usual places of a profile for a text, such as the value of a cell. */
export async function findEverywhere(text: string, profile?: string): Promise<void> {
  const wanted: WantedText = { type: "text", text, profile };
  await commands.executeCommand(`${SECTION}.${search.showProfile}`, wanted);
}
