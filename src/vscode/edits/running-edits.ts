import { type LogOutputChannel, l10n, type Memento } from "vscode";
import { RUNNING_EDITS_KEY, type StoredEdit } from "../../connections/stored";
import { type Address, formatAddress, parseAddress } from "../../core/address";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { formatPlaces } from "../../core/wording/place-names";
import { logError, report } from "../notifications";

/**
 * Stores which edits are being applied, so that the next start can name those without a result. A reload ends an
 * edit together with its notification, and an extension can neither prevent that nor show anything at that time.
 * Such an edit may have finished: its last write can be under way, and VS Code saves its state only after a delay.
 */
export class RunningEdits {
  private readonly edits = new Set<StoredEdit>();
  private isDisposed = false;

  constructor(
    private readonly state: Memento,
    private readonly log: LogOutputChannel,
  ) {}

  async track<T>(title: string, at: Address, apply: () => Promise<T>): Promise<T> {
    const edit = { title, place: at.connection ? formatPlaces([at]) : at.profile, address: formatAddress(at) };
    this.edits.add(edit);
    this.store();
    try {
      return await apply();
    } finally {
      this.edits.delete(edit);
      this.store();
    }
  }

  /** Tells the user once about each edit whose result the previous window did not record. Call it before any edit begins. */
  reportUnfinished(show: (address: Address) => Promise<void>): void {
    const unfinished = this.state.get<readonly StoredEdit[]>(RUNNING_EDITS_KEY, []);
    if (unfinished.length) this.store();
    for (const edit of unfinished) {
      const at = parseAddress(edit.address);
      const action = at?.connection ? { title: l10n.t("Show"), run: () => show(at) } : undefined;
      void report(unfinishedFailure(edit), this.log, action);
    }
  }

  /** The sessions close with the extension. The edits that this ends must stay stored, since nobody sees their reports. */
  dispose(): void {
    this.isDisposed = true;
  }

  private store(): void {
    if (this.isDisposed) return;
    this.state
      .update(RUNNING_EDITS_KEY, this.edits.size ? [...this.edits] : undefined)
      .then(undefined, (error: unknown) => logError(error, this.log, "error"));
  }
}

const unfinishedFailure = ({ title, place }: StoredEdit): Failure =>
  new Failure({
    code: "unavailable",
    what: text("The result of “{0}” in {1} is unknown.", title, place),
    why: text("The window was reloaded or closed before that was recorded. It is no longer waiting or running."),
    fix: text("It may have finished, stopped halfway, or not begun. Check before you start it again."),
    unconfirmed: true,
  });
