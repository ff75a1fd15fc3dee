import { type Disposable, type Tab, TabInputWebview, window, workspace } from "vscode";
import { features } from "../../../features/features";
import { SECTION } from "../../settings";
import type { PanelTab } from "./panel-tab";

/** Milliseconds within which two clicks on a row are a double click. VS Code runs the row's command for both. */
const DOUBLE_CLICK_MS = 500;

const VIEW_TYPES = features.filter(({ hasPreview }) => hasPreview).map(({ id }) => `${SECTION}.${id}`);

/** Whether a tab may have been a preview, and so may show another kind of panel than its view type says. */
export const isSharedTab = ({ input }: Tab): boolean =>
  input instanceof TabInputWebview && VIEW_TYPES.some((type) => input.viewType.endsWith(type));

/** The one tab that clicks on topics and tables reuse, as those on documents reuse VS Code's preview tab. */
export class Preview {
  private last: PanelTab | undefined;
  private lastClick = { place: "", at: 0 };

  get isEnabled(): boolean {
    return workspace.getConfiguration("workbench.editor").get("enablePreview") !== false;
  }

  get tab(): PanelTab | undefined {
    return this.last?.isPreview ? this.last : undefined;
  }

  /** true: this window has opened or restored a preview, so none is left from before a reload */
  get hasHadTab(): boolean {
    return this.last !== undefined;
  }

  adopt(tab: PanelTab): void {
    this.last = tab;
  }

  /** Notes a click on the row of a place. Returns false if it asks for a tab that stays. */
  click(place: string): boolean {
    const before = this.lastClick;
    this.lastClick = { place, at: Date.now() };
    return this.isEnabled && (place !== before.place || this.lastClick.at - before.at > DOUBLE_CLICK_MS);
  }

  /** Keeps the tab when VS Code would keep its own: if it is pinned or moved to another group, or previews are turned off. */
  listen(): Disposable[] {
    return [
      window.tabGroups.onDidChangeTabs(({ opened, changed }) => {
        const { tab } = this;
        const kept = [...opened, ...changed.filter(({ isPinned }) => isPinned)];
        if (tab?.isLoaded && kept.some((one) => isSharedTab(one) && one.label === tab.panel.title)) tab.keep();
      }),
      workspace.onDidChangeConfiguration(() => {
        if (!this.isEnabled) this.tab?.keep();
      }),
    ];
  }
}
