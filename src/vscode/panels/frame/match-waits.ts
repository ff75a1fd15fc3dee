import { type Disposable, l10n, StatusBarAlignment } from "vscode";
import type { Address } from "../../../core/address";
import type { Failure } from "../../../core/failure";
import { plural, type Text, text } from "../../../core/text";
import { localize } from "../../localize";
import { inform } from "../../notifications";
import { SECTION } from "../../settings";
import { StatusItem } from "../../status-item";
import { toUri } from "../../uris";

/** What a page with “Notify on Match” waits for. */
export interface MatchWait {
  readonly address: Address;
  /** The profile and the place, as in the page's title. */
  readonly subject: string;
  /** What the user has typed. It is empty if everything matches. */
  readonly condition: string;
  /** The command that shows the page at an address, without its prefix. */
  readonly command: string;
}

/** Shows in the status bar what hidden pages wait for, and reports their matches. */
export class MatchWaits implements Disposable {
  private readonly item = new StatusItem("matchWaits", l10n.t("Notify on Match"), -2, StatusBarAlignment.Left);
  private readonly waits = new Set<MatchWait>();

  /** Returns the function that ends the wait. */
  add(wait: MatchWait): () => void {
    this.waits.add(wait);
    this.update();
    return () => {
      this.waits.delete(wait);
      this.update();
    };
  }

  dispose(): void {
    this.waits.clear();
    this.item.dispose();
  }

  private update(): void {
    const waits = [...this.waits];
    const last = waits.at(-1);
    if (!last) {
      this.item.hide();
      return;
    }
    const lines = waits.map(({ subject, condition }) =>
      localize(
        condition
          ? text("Waiting for “{0}” in {1}", condition, subject)
          : text("Waiting for anything new in {0}", subject),
      ),
    );
    const label = localize(plural(waits.length, "Waiting for a match", "Waiting for matches ({0})"));
    this.item.show({
      text: `$(bell) ${label}`,
      tooltip: lines.join("\n"),
      command: { title: label, command: `${SECTION}.${last.command}`, arguments: [toUri(last.address)] },
      accessibilityInformation: { label: lines.join(". "), role: "button" },
    });
  }
}

/**
 * Says how a wait has ended. Resolves to true if the user wants to see the page.
 * @param outcome The key of the match, or the failure.
 */
export async function reportMatch({ subject, condition }: MatchWait, outcome: string | Failure): Promise<boolean> {
  const message: Text =
    typeof outcome !== "string"
      ? text("The live search of {0} has stopped. {1}", subject, outcome.what)
      : condition
        ? text("New match for “{0}” in {1}: {2}", condition, subject, outcome)
        : text("New in {0}: {1}", subject, outcome);
  const button = l10n.t("Show");
  return (await inform(localize(message), button)) === button;
}
