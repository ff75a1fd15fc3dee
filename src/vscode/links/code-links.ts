import { type Disposable, languages } from "vscode";
import { SCHEME } from "../../core/address";
import { type Command, requireRow } from "../command-kit/command";
import type { Services } from "../services";
import { settings } from "../settings";
import { addressOfRow, connectionOf, nameOfRow, type Row } from "../tree/rows";
import { findInWorkspace } from "./find-in-workspace";
import type { Show } from "./links";

/** The commands that lead from code to data and back. @param open does what a click on the row of an address does */
export const codeLinkCommands = ({ observer }: Services, open: Show): Record<string, Command> => ({
  openName: async (target?: unknown) => (await import("./open-name")).openName(observer, open, target),
  findInWorkspace: async (target?: Row) => {
    const row = requireRow(target);
    const { findStablePart } = await import("../../features/changes/names");
    const connection = connectionOf(row);
    const path = observer.codeNames(connection)?.read(addressOfRow(row))?.text ?? nameOfRow(row) ?? "";
    await findInWorkspace(findStablePart({ path, delimiter: observer.delimiter(connection) }));
  },
});

/** Starts recording names. The code of the hover is loaded once there are any. */
export function registerNameHover({ observer }: Services): Disposable {
  const { knownNames } = observer;
  knownNames.isEnabled = true;
  return languages.registerHoverProvider("*", {
    async provideHover(document, position, token) {
      if (document.uri.scheme.startsWith(SCHEME) || !settings.hover()) return undefined;
      if (!observer.connections().some((connection) => knownNames.has(connection))) return undefined;
      return (await import("./name-hover")).provideNameHover(observer, document, position, token);
    },
  });
}
