import { type Disposable, window } from "vscode";
import { watchesKey } from "../../connections/stored";
import { getOrCreate } from "../../core/collections/group-by";
import type { FeatureId, System } from "../../core/contract/system";
import {
  features,
  findTreeRows,
  listFeatureCommands,
  listShortcuts,
  listViewCommands,
  PANEL_IDS,
  type PanelId,
} from "../../features/features";
import { systems } from "../../systems/index";
import type { SavedTab } from "../../webview/panel/protocol/messages";
import { type Command, register } from "../command-kit/command";
import { SEARCH_JOB_IDS } from "../command-kit/search-jobs";
import { report } from "../notifications";
import { SECTION } from "../settings";
import { Overlays } from "../tree/overlays";
import type { ActiveFeatures } from "./features";
import type { FeatureContext, FeatureHost, RestorePanel } from "./frame/context";

/**
 * Stands in for the features, and loads them on first use: a command, a link, a restored panel, a stored
 * watch, or an expanded list whose rows show a feature's state.
 */
export class FeatureLoader {
  private readonly commands: Record<string, Command> = {};
  private readonly restorers = new Map<PanelId, RestorePanel>();
  private readonly overlays = new Map<string, Overlays>();
  private readonly context: Omit<FeatureContext, "preview">;
  private loaded?: Promise<ActiveFeatures>;

  constructor(host: FeatureHost) {
    const { log } = host.services;
    this.context = {
      ...host,
      watchLists: [],
      report: (error) => void report(error, log),
      addCommands: (commands) => Object.assign(this.commands, commands),
      addRestorer: (feature, restore) => this.restorers.set(feature, restore),
      addOverlay: (system, overlay) => this.getOverlays(system).add(overlay),
      findOverlay: (system) => this.overlays.get(system),
    };
  }

  /** Registers the declared commands and panels, and resumes stored watches. */
  start(): Disposable[] {
    const { extension, services } = this.context;
    if (features.some(({ id }) => extension.workspaceState.get(watchesKey(id)))) this.loadInBackground();
    const commands = features
      .flatMap((feature) => [
        ...listFeatureCommands(feature),
        ...listViewCommands(feature, systems),
        ...listShortcuts(feature, systems),
      ])
      .map(({ id }) => id)
      .concat(SEARCH_JOB_IDS, "keepPanelOpen")
      .map((id) => [id, (...args: never[]) => this.run(id, args)] as const);
    const serializers = PANEL_IDS.map((id) =>
      window.registerWebviewPanelSerializer(`${SECTION}.${id}`, {
        deserializeWebviewPanel: async (panel, state) => {
          await this.load();
          this.restorers.get(findSavedKind(state) ?? id)?.(panel, state);
        },
      }),
    );
    return [...register(services, Object.fromEntries(commands)), ...serializers];
  }

  load(): Promise<ActiveFeatures> {
    this.loaded ??= Promise.all([import("./features"), this.context.services.observer.monitors()]).then(
      ([{ activateFeatures }, monitors]) => activateFeatures(this.context, monitors),
    );
    return this.loaded;
  }

  getOverlays(system: System): Overlays {
    return getOrCreate(this.overlays, system.id, () => {
      const lists = features.map((feature) => findTreeRows(feature, system)?.list);
      return new Overlays((expanded) => {
        if (expanded.some(({ kind }) => lists.includes(kind))) this.loadInBackground();
      });
    });
  }

  private loadInBackground(): void {
    if (!this.loaded) this.load().catch(this.context.report);
  }

  private async run(id: string, args: never[]): Promise<void> {
    await this.load();
    const command = this.commands[id];
    if (!command) throw new Error(`The command ${id} is declared but not implemented`);
    await command(...args);
  }
}

/** The kind of panel that a tab showed last. A preview keeps the view type of its first one. */
function findSavedKind(state: unknown): FeatureId | undefined {
  const { tab } = (state ?? {}) as { readonly tab?: Partial<SavedTab> };
  return features.find(({ id, hasPreview }) => hasPreview && id === tab?.kind)?.id;
}
