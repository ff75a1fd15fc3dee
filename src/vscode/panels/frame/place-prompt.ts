import { type QuickPickItem, window } from "vscode";
import type { Address } from "../../../core/address";
import type { PlacePrompt } from "../../../core/contract/system";
import type { Text } from "../../../core/text";
import { formatPromptTitle } from "../../command-kit/go-to";
import { localize } from "../../localize";

/** Asks for a text, and lists what it may mean while it is typed. Resolves with undefined if it is canceled. */
export function promptPlace(title: Text, prompt: PlacePrompt, connection: Address): Promise<Address | undefined> {
  const box = window.createQuickPick<QuickPickItem & { readonly address: Address }>();
  box.title = formatPromptTitle(title, connection);
  box.placeholder = localize(prompt.help);
  box.ignoreFocusOut = true;
  box.onDidChangeValue((typed) => {
    box.items = (typed ? prompt.choices(typed, connection) : []).map(({ address, label, detail }) => ({
      address,
      label: localize(label),
      detail: localize(detail),
      alwaysShow: true,
    }));
  });
  return new Promise((resolve) => {
    box.onDidAccept(() => {
      const [chosen] = box.selectedItems;
      if (!chosen) return;
      resolve(chosen.address);
      box.hide();
    });
    box.onDidHide(() => {
      resolve(undefined);
      box.dispose();
    });
    box.show();
  });
}
