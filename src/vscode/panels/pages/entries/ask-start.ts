import { window } from "vscode";
import type { EntryRequest } from "../../../../core/contract/entries";
import { TIME_HELP } from "../../../../core/input/moment";
import type { TimeZone } from "../../../../core/input/time";
import { joinSentences, type Text, text } from "../../../../core/text";
import {
  type ParsedStart,
  parsePosition,
  parseScore,
  parseStreamStart,
} from "../../../../features/entries/parse-start";
import { escapeMarkup } from "../../../escape-markup";
import { localize } from "../../../localize";

const STARTS: Readonly<Record<string, readonly [prompt: Text, parse: (input: string, zone: TimeZone) => ParsedStart]>> =
  {
    goToIndex: [text("The index to start at, counted from 0"), parsePosition],
    goToRank: [text("The rank to start at, counted from 0"), parsePosition],
    goToScore: [text("The score to start at"), parseScore],
    goToId: [joinSentences(text("The ID or the time to start at."), TIME_HELP), parseStreamStart],
  };

/** Asks where the rows begin. Undefined if the user cancels, or the action is no “Go to”. */
export async function askStart(action: string, zone: TimeZone): Promise<Pick<EntryRequest, "start"> | undefined> {
  const [prompt, parse] = (Object.hasOwn(STARTS, action) && STARTS[action]) || [];
  if (!prompt || !parse) return undefined;
  const typed = await window.showInputBox({
    prompt: localize(prompt),
    ignoreFocusOut: true,
    validateInput(input) {
      const parsed = parse(input, zone);
      return input && "problem" in parsed ? escapeMarkup(localize(parsed.problem)) : undefined;
    },
  });
  const parsed = typed ? parse(typed, zone) : undefined;
  return parsed && "start" in parsed ? parsed : undefined;
}
