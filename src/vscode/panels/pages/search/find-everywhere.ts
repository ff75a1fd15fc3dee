import { l10n, window } from "vscode";
import { type Address, formatAddress, root } from "../../../../core/address";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { search as feature } from "../../../../features/features";
import { profilePlaces } from "../../../../observer/search/profile-places";
import { offering } from "../../../../systems/index";
import type { SearchChoices } from "../../../../webview/panel/protocol/search";
import { EVERYTHING } from "../../../../webview/panel/search/choices";
import type { Target } from "../../../command-kit/command";
import { chooseProfile } from "../../../command-kit/current-place";
import type { WantedText } from "../../../command-kit/find-everywhere";
import { getSearchTextAtCursor } from "../../../command-kit/selection";
import type { Services } from "../../../services";
import { choosePlaces } from "./places";

/** Runs “Find Everywhere”. It asks for the profile, the text and the places, unless its argument has them. */
export async function runFindEverywhere(
  services: Services,
  target: Target | WantedText | undefined,
  show: (profile: Address, search: SearchChoices) => void,
): Promise<void> {
  const given = target?.type === "text" ? target : undefined;
  const title = l10n.t("Find Everywhere");
  const none = l10n.t("No profile has a connection that can be searched yet.");
  const searchable = () => offering(feature.id, services.observer.connections());
  const known = target?.type === "profile" ? target.profile.id : given?.profile;
  const profile = known || (await chooseProfile(searchable, { title, none }))?.profile;
  if (profile === undefined) return;
  if (given?.text.trim() === "") throw new Failure({ code: "invalid", what: text("The cell has no text to find.") });
  const wanted = given?.text ?? (await askText(title));
  if (!wanted) return;
  const { usual } = profilePlaces(services.observer, profile);
  const places = given && usual.length ? usual : await choosePlaces(services, profile, []);
  if (places) show(root(profile, ""), { ...EVERYTHING, text: wanted, places: places.map(formatAddress) });
}

const askText = (title: string): Thenable<string | undefined> =>
  window.showInputBox({
    title,
    prompt: l10n.t("Text to find in topics, keys and files"),
    placeHolder: "O-700596",
    // The ID may have to be copied from somewhere first.
    ignoreFocusOut: true,
    value: getSearchTextAtCursor(),
  });
