import { commands, type Uri } from "vscode";
import type { CarriedView } from "../../webview/data/protocol";
import { pickCounterpart } from "../command-kit/pick-counterpart";
import { carryView } from "../documents/carried-views";
import type { Services } from "../services";
import { addressOfUri, toUri } from "../uris";

/** Opens a server's data file in another profile. @param editor The ID of the custom editor that shows it. */
export async function switchTableProfile(
  services: Services,
  uri: Uri,
  editor: string,
  view: CarriedView | undefined,
): Promise<void> {
  const target = await pickCounterpart(services, addressOfUri(uri));
  if (!target) return;
  carryView(view, toUri(target));
  await commands.executeCommand("vscode.openWith", toUri(target), editor, { preview: false });
}
