import { type Address, containsAddress } from "../../../../core/address";
import { gapText } from "../../../../core/coverage";
import { text } from "../../../../core/text";
import { formatPlace } from "../../../../core/wording/place-names";
import type { GroupedReport } from "../../../../features/changes/groups";
import { listShownGaps } from "../../../../features/changes/runs/current-mark";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import { toPlaceId } from "./change-texts";
import type { ShownState } from "./run-context";

/** What was not read or checked, each with a link that excludes its place. */
export function buildWarnings(state: ShownState, grouped: GroupedReport | undefined, write: TableWriter): Sentence[] {
  // A gap of a whole marked place, such as "names only", is no reason to hide its changes.
  const isOwn = (place: Address) =>
    state.mark?.places.some((marked) => containsAddress(place, marked)) &&
    (grouped?.groups.some(({ first }) => containsAddress(place, first.address)) ?? true);
  const toLink = (place: Address) => ({
    label: write.say(text("Exclude {0}", formatPlace(place))),
    action: "exclude",
    row: toPlaceId(place),
  });
  return [
    ...listShownGaps(state).map((gap) => ({
      text: write.say(gapText(gap)),
      ...(gap.place && !isOwn(gap.place) && { link: toLink(gap.place) }),
    })),
    ...[state.report?.caveats ?? [], state.report?.settingProblems ?? [], state.report?.storeProblem ?? []]
      .flat()
      .map((sentence) => ({ text: write.say(sentence) })),
  ];
}
