import { l10n } from "vscode";
import { type Address, formatAddress } from "../../core/address";
import type { Answers, Edit, EditInput, EditSource } from "../../core/contract/edit";
import { RecentCache } from "../../systems/kit/recent-cache";
import type { Services } from "../services";
import { type Answer, askAll, askInList } from "./ask-inputs";
import { formatTitle } from "./edit-action";
import { withInputList } from "./input-list";
import { offerWait } from "./offer-wait";
import { WindowAsker } from "./window-asker";

const MAX_KEPT_FORMS = 10;

export interface FormRequest {
  readonly edit: Edit;
  readonly targets: readonly Address[];
  /** The answers that are already known. */
  readonly given: Answers;
  /** Plans the edit instead of the session's source, as for a lock. */
  readonly ownSource?: EditSource;
  /** True if a form with advanced inputs begins with their list. By default, only an edit that creates something does. */
  readonly listsInputs?: boolean;
}

export interface EditForm {
  /** What the user has entered. It is offered again until it is cleared. */
  readonly kept: Map<string, Answer>;
  /** True if there are advanced inputs that have no given answer. */
  readonly hasOptions: boolean;
  /** True if the form names the connection and shows all that will be created, so it stands for a routine confirmation. */
  readonly isConfirmation: boolean;
  /** Resolves with undefined if the user cancels. */
  ask(): Promise<Answers | undefined>;
}

/** Reads the forms of edits from their systems, and keeps the input of an edit that did not succeed. */
export class EditForms {
  /** The input by edit and targets. It may hold secrets, so it is never stored. */
  private readonly keptInput = new RecentCache<Map<string, Answer>>(Number.POSITIVE_INFINITY, MAX_KEPT_FORMS);

  constructor(private readonly services: Services) {}

  /** @param at the first target */
  async open(request: FormRequest, at: Address): Promise<EditForm> {
    const { edit, targets, given, listsInputs = edit.group === "create" } = request;
    const title = formatTitle(edit);
    const inputs = await this.readInputs(request, at);
    const formId = [title, ...targets.map(formatAddress)].join(" ");
    const kept = this.keptInput.get(formId) ?? new Map<string, Answer>();
    this.keptInput.set(formId, kept);
    const hasOptions = inputs.some(({ isAdvanced, name }) => isAdvanced && !(name in given));
    const isListed = hasOptions && listsInputs;
    const isConfirmation = isListed && edit.group === "create";
    const asker = withInputList(
      new WindowAsker(title, this.services.documents),
      `${title}: ${at.profile} › ${at.connection}`,
      isConfirmation ? l10n.t("Create") : l10n.t("Continue…"),
    );
    const basic = inputs.filter(({ isAdvanced }) => !isAdvanced);
    const ask = () => (isListed ? askInList(inputs, asker, given, kept) : askAll(basic, asker, given, kept));
    return { kept, hasOptions, isConfirmation, ask };
  }

  private readInputs({ edit, targets, ownSource }: FormRequest, at: Address): Promise<readonly EditInput[]> {
    const read = (signal: AbortSignal) => {
      if (ownSource) return ownSource.form(edit.id, targets, signal);
      return this.services.observer.withEdits(at, signal, (source, inner) => source.form(edit.id, targets, inner));
    };
    return read(new AbortController().signal).catch((error: unknown) =>
      offerWait(error, formatTitle(edit), (_progress, signal) => read(signal)),
    );
  }
}
