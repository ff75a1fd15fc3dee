import { l10n, window } from "vscode";
import { type Address, connectionAddress, formatAddress } from "../../../../core/address";
import { locks as feature } from "../../../../features/features";
import { holderText, listHolders, lockName } from "../../../../features/locks/labels";
import type { LockStatus } from "../../../../features/locks/snapshot";
import type { LockEditId } from "../../../../observer/edits/lock-edits";
import type { LockService } from "../../../../observer/monitors/lock-service";
import type { Profiles } from "../../../../observer/profiles";
import type { Command } from "../../../command-kit/command";
import { ensureEditable, pickEditableConnection } from "../../../edits/allow-editing";
import { escapeMarkup } from "../../../escape-markup";
import { localize } from "../../../localize";
import { addressOfRow, type Row } from "../../../tree/rows";
import type { FeatureContext } from "../../frame/context";
import type { Panels } from "../../frame/panels";
import type { LockChanges } from "./lock-changes";
import { type LockPage, RECORDING_TAB } from "./lock-page";
import { stateWord } from "./lock-rows";

interface CommandParts {
  readonly service: LockService;
  readonly changes: LockChanges;
  readonly editor: FeatureContext["editor"];
  readonly profiles: Profiles;
  readonly panels: Panels<LockPage>;
}

export function runLockEdit(
  { changes, editor }: Pick<CommandParts, "changes" | "editor">,
  what: LockEditId,
  connection: Address,
  lock: LockStatus,
): Promise<void> {
  const { edit, source } = changes.createEdit(what, connection, lock);
  return editor.run(edit, [connection], {}, source);
}

/** The commands for a lock in the tree, for the open row of the active panel, or for one that is chosen from a list. */
export function changeCommands(parts: CommandParts): Record<string, Command> {
  return {
    releaseLock: (row?: Row) => change(parts, "release", row),
    extendLock: (row?: Row) => change(parts, "extend", row),
  };
}

async function change(parts: CommandParts, what: LockEditId, row: Row | undefined): Promise<void> {
  const { service, panels, profiles } = parts;
  const address = row && addressOfRow(row);
  const list = () => service.connections().filter(({ system }) => system === feature.editSystem);
  const shown = panels.active?.chosen.panel;
  const inFront =
    address ??
    list()
      .map(connectionAddress)
      .find((one) => formatAddress(one) === shown);
  // Locks that were read without the right to edit have no plans, so they are read again after the access has changed.
  if (inFront && service.mayEdit(inFront)) {
    const selected = address && service.lockAt(address);
    if (selected) return runLockEdit(parts, what, address, selected);
    if (panels.active?.chosen.tab !== RECORDING_TAB && panels.active?.actOnOpen(what)) return;
  } else if (inFront && !(await ensureEditable(profiles, inFront))) return;
  const question = { title: l10n.t("Lock Status"), none: l10n.t("No profile has a Redis connection.") };
  const connection = inFront ?? (await pickEditableConnection(profiles, list, question));
  const lock = connection && (await pickLock(parts, connection, what));
  if (lock) await runLockEdit(parts, what, connection, lock);
}

async function pickLock(
  { service, changes }: CommandParts,
  connection: Address,
  what: LockEditId,
): Promise<LockStatus | undefined> {
  const { locks } = await service.monitor(connection).once(new AbortController().signal);
  const items = locks
    .filter((lock) => changes.offered(connection, lock).includes(what))
    .map((lock) => ({
      label: escapeMarkup(lockName(lock)),
      description: localize(stateWord(lock).word),
      detail: listHolders(lock)
        .map((holder) => escapeMarkup(localize(holderText(holder))))
        .join(", "),
      lock,
    }));
  if (!items.length) {
    await window.showInformationMessage(l10n.t("No lock supports this action at the moment."));
    return undefined;
  }
  const placeHolder = what === "release" ? l10n.t("Select a lock to release") : l10n.t("Select a lock to extend");
  return (await window.showQuickPick(items, { placeHolder, matchOnDetail: true, ignoreFocusOut: true }))?.lock;
}
