import { l10n, type QuickPickItem } from "vscode";
import { profileId } from "../../../connections/profile";
import { listFieldNames, PROFILE_QUESTIONS, type ProfileQuestion } from "../../../connections/profile-fields";
import { escapeMarkup } from "../../escape-markup";
import { localize } from "../../localize";
import { confirmDone } from "../../notifications";
import { readRawProfile } from "../../profiles/profile-settings";
import type { Services } from "../../services";
import { askConnection, type ConnectionChoice } from "./ask-connection";
import type { Suggestion } from "./ask-field";
import { ConnectionSteps } from "./connection-steps";
import {
  checkConnection,
  checkDraft,
  connectionFrom,
  type Draft,
  type DraftConnection,
  fingerprint,
  newConnection,
  toDraft,
} from "./draft";
import { keepSecrets, saveDraft } from "./save-draft";
import { runSteps, type Step } from "./steps";

interface Item extends QuickPickItem {
  readonly go?: Step;
}

/** Creates or changes a profile, one question at a time. Nothing is written before "Save". */
export class ProfileWizard {
  constructor(
    private readonly services: Services,
    private readonly draft: Draft,
  ) {}

  /** For a new profile, asks for its name, its fields and a first connection. Then, or for an existing one, shows the menu. */
  async run(): Promise<boolean> {
    if (this.draft.replaces !== undefined) return runSteps(this.menu);
    const questions = PROFILE_QUESTIONS.reduceRight(
      (next, question) => this.askQuestion(question, next),
      this.askConnection,
    );
    return runSteps(this.askName(questions));
  }

  /** Asks for one field of a connection, and saves. Resolves with false if nothing was saved. */
  async change(connectionName: string, fieldName: string, suggestion?: Suggestion): Promise<boolean> {
    const connection = this.draft.connections.find(({ name, system }) => (name ?? system.id) === connectionName);
    const field = connection?.system.fields.find(({ name }) => name === fieldName);
    if (!connection || !field) return false;
    const save: Step = async () => {
      if (field.type === "map") await keepSecrets(this.services, connection);
      return this.save();
    };
    return runSteps(this.steps(connection).change(field, save, suggestion));
  }

  /**
   * Continues with a connection that the user has already chosen, and saves a pasted one as soon as it works. A new
   * profile needs only a name.
   * @param asksName false: a pasted connection goes to a profile with the suggested name
   */
  continueWith(choice: ConnectionChoice, asksName: boolean): Step {
    const { draft } = this;
    const add = this.add(choice, this.saveTested);
    if (draft.replaces !== undefined) return add;
    draft.name = this.suggestName(choice);
    return asksName || !choice.connectsNow || !draft.name ? this.askName(add) : add;
  }

  /** A free name for the profile of a pasted connection: `local`, or its host. Empty if there is none. */
  private suggestName({ system, found }: ConnectionChoice): string {
    const checked = found && checkConnection(connectionFrom(this.draft, found), "user").checked;
    // The values of variables are never copied to the settings.
    if (!checked || JSON.stringify(found.values).includes("${env:")) return "";
    const [server] = system.servers?.(checked.values) ?? [];
    if (!server) return "";
    const name = server.socket || /^(localhost|127\.[\d.]+|::1)$/.test(server.host) ? "local" : server.host;
    return this.nameProblem(name) ? "" : name;
  }

  /** @param connected the step after a pasted connection has passed its test */
  private add({ system, found, connectsNow }: ConnectionChoice, connected: Step): Step {
    const { draft } = this;
    if (!found) return this.steps(newConnection(draft, system)).add();
    const steps = this.steps(connectionFrom(draft, found));
    return connectsNow ? steps.connect(connected) : steps.review();
  }

  private steps(connection: DraftConnection): ConnectionSteps {
    return new ConnectionSteps(this.services, this.draft, connection, this.title(), this.menu);
  }

  private readonly title = (): string =>
    this.draft.replaces === undefined ? l10n.t("Add Profile") : l10n.t("Edit Profile “{0}”", this.draft.replaces);

  private askName(next: Step): Step {
    return async (ask) => {
      this.draft.name = await ask.text({
        title: this.title(),
        prompt: l10n.t("A name for the environment, for example local, staging or production"),
        value: this.draft.name,
        placeholder: "local",
        validate: (name) => this.nameProblem(name),
      });
      return next;
    };
  }

  private nameProblem(name: string): string | undefined {
    const id = profileId(name);
    if (!/[\p{L}\p{N}]/u.test(id)) return l10n.t("The name needs a letter or a digit.");
    const other = this.services.profiles.byId(id);
    return other && other.name !== this.draft.replaces
      ? l10n.t("“{0}” is already the name of a profile.", other.name)
      : undefined;
  }

  private askQuestion({ prompt, choices }: ProfileQuestion, next: Step): Step {
    return async (ask) => {
      const { answers } = this.draft;
      const items = choices.map(({ label, detail, values }) => ({
        label: localize(label),
        detail: detail && localize(detail),
        values,
      }));
      const active = items.find(({ values }) => listFieldNames(values).every((name) => values[name] === answers[name]));
      const chosen = await ask.pick(this.title(), localize(prompt), items, active);
      this.draft.answers = { ...answers, ...chosen.values };
      return next;
    };
  }

  /** The menu's item for a question, which shows the value of its field if it has one. */
  private questionItem(question: ProfileQuestion): Item {
    const { field, icon, label, choices } = question;
    const value = this.draft.answers[field];
    const chosen = value === undefined ? undefined : choices.find(({ values }) => values[field] === value);
    return {
      label: `$(${icon}) ${localize(label)}`,
      description: chosen && localize(chosen.label),
      go: this.askQuestion(question, this.menu),
    };
  }

  private readonly askConnection: Step = async (ask) => this.add(await askConnection(ask, this.title()), this.menu);

  private readonly menu: Step = async (ask) => {
    const { draft } = this;
    const problems = checkDraft(draft).problems;
    const save: Item = {
      label: `$(save) ${l10n.t("Save")}`,
      detail: problems[0] && escapeMarkup(`${problems[0].field} ${localize(problems[0].why)}`),
    };
    const items: Item[] = [
      save,
      ...draft.connections.map((connection) => ({
        label: `$(plug) ${escapeMarkup(connection.name ?? connection.system.title)}`,
        description: l10n.t("change, test or remove"),
        go: this.steps(connection).menu,
      })),
      { label: `$(add) ${l10n.t("Add Connection…")}`, go: this.askConnection },
      { label: `$(edit) ${l10n.t("Name")}`, description: escapeMarkup(draft.name), go: this.askName(this.menu) },
      ...PROFILE_QUESTIONS.map((question) => this.questionItem(question)),
    ];
    const chosen = await ask.pick(this.title(), l10n.t("Profile “{0}”", draft.name), items, save);
    return chosen.go ?? this.saveTested;
  };

  /** Tests changed connections before saving. If one fails, the profile is saved only when the user chooses “Save” again. */
  private readonly saveTested: Step = async () => {
    const { draft } = this;
    const untested = draft.connections.find((connection) => connection.tested !== fingerprint(connection));
    if (untested) return this.steps(untested).test(this.saveTested, this.menu);
    // Secrets cannot be stored for an invalid connection, and would be lost.
    const invalid = draft.connections.find(
      (connection) =>
        Object.keys(connection.secrets).length && !checkConnection(connection, draft.origin, draft.kept).checked,
    );
    return invalid ? this.steps(invalid).menu : this.save();
  };

  private async save(): Promise<undefined> {
    const { draft, services } = this;
    await saveDraft(services, draft);
    confirmDone(l10n.t("Profile “{0}” was saved.", draft.name));
  }
}

/** The wizard for a profile of the settings; undefined if it is no longer there. */
export function wizardFor(services: Services, id: string): ProfileWizard | undefined {
  const profile = services.profiles.byId(id);
  const raw = profile && readRawProfile(profile);
  return raw && new ProfileWizard(services, toDraft(raw, profile));
}
