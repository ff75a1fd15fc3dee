import { l10n, type QuickPickItem } from "vscode";
import { COLORS, type Color, profileId } from "../../../connections/profile";
import { escapeMarkup } from "../../escape-markup";
import { localize } from "../../localize";
import { confirmDone } from "../../notifications";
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
  draftOf,
  fingerprint,
  newConnection,
} from "./draft";
import { saveDraft } from "./save-draft";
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

  /** For a new profile, asks for name, access, colour and a first connection. Then, or for an existing one, shows the menu. */
  async run(): Promise<boolean> {
    return runSteps(
      this.draft.replaces === undefined ? this.askName(this.askAccess(this.askColor(this.askConnection))) : this.menu,
    );
  }

  /** Asks for one field of a connection, and saves. Resolves with false if nothing was saved. */
  async change(connectionName: string, fieldName: string, suggestion?: Suggestion): Promise<boolean> {
    const connection = this.draft.connections.find(({ name, system }) => (name ?? system.id) === connectionName);
    const field = connection?.system.fields.find(({ name }) => name === fieldName);
    if (!connection || !field) return false;
    return runSteps(this.steps(connection).change(field, () => this.save(), suggestion));
  }

  /** Continues with a connection that the user has already chosen. A new profile needs only a name. */
  continueWith(choice: ConnectionChoice): Step {
    const add = this.add(choice);
    return this.draft.replaces === undefined ? this.askName(add) : add;
  }

  private add({ system, found }: ConnectionChoice): Step {
    const { draft } = this;
    return found ? this.steps(connectionFrom(draft, found)).review() : this.steps(newConnection(draft, system)).add();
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

  private askAccess(next: Step): Step {
    return async (ask) => {
      const observe = {
        label: l10n.t("Observe only"),
        detail: l10n.t("Nothing can be changed on the servers"),
        access: "observe" as const,
      };
      const edit = {
        label: l10n.t("Allow editing"),
        detail: l10n.t("Data can be changed; each change asks for confirmation"),
        access: "edit" as const,
      };
      const active = this.draft.access === "edit" ? edit : observe;
      const chosen = await ask.pick(this.title(), l10n.t("Select an access level"), [observe, edit], active);
      this.draft.access = chosen.access;
      return next;
    };
  }

  private askColor(next: Step): Step {
    return async (ask) => {
      const names = colorNames();
      const items = [
        ...COLORS.map((color) => ({ label: names[color], color, production: false })),
        { label: l10n.t("Red, and marked as production with a lock"), color: "red" as const, production: true },
        { label: l10n.t("No color"), color: undefined, production: false },
      ];
      const { color, production } = this.draft;
      const active = items.find((item) => item.color === color && item.production === production);
      const chosen = await ask.pick(this.title(), l10n.t("A color helps to tell environments apart"), items, active);
      this.draft.color = chosen.color;
      this.draft.production = chosen.production;
      return next;
    };
  }

  private readonly askConnection: Step = async (ask) => this.add(await askConnection(ask, this.title()));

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
      {
        label: `$(shield) ${l10n.t("Access")}`,
        description: draft.access === "edit" ? l10n.t("Allow editing") : l10n.t("Observe only"),
        go: this.askAccess(this.menu),
      },
      {
        label: `$(symbol-color) ${l10n.t("Color")}`,
        description: draft.color && colorNames()[draft.color],
        go: this.askColor(this.menu),
      },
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
  const raw = profile && services.profiles.entryOf(profile);
  return raw && new ProfileWizard(services, draftOf(raw, profile));
}

const colorNames = (): Record<Color, string> => ({
  blue: l10n.t("Blue"),
  green: l10n.t("Green"),
  yellow: l10n.t("Yellow"),
  orange: l10n.t("Orange"),
  red: l10n.t("Red"),
  purple: l10n.t("Purple"),
});
