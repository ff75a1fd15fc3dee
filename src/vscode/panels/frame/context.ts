import type { ExtensionContext, WebviewPanel } from "vscode";
import type { Address } from "../../../core/address";
import type { System } from "../../../core/contract/system";
import type { PanelId } from "../../../features/features";
import type { Command, WatchItem } from "../../command-kit/command";
import type { EditRunner } from "../../edits/edit-runner";
import type { Reports } from "../../edits/reports";
import type { Services } from "../../services";
import type { Overlay } from "../../tree/rows";
import type { Preview } from "./preview";

export interface FeatureHost {
  readonly extension: ExtensionContext;
  readonly services: Services;
  /** Keeps the texts of read-only documents. */
  readonly reports: Pick<Reports, "add">;
  /** Shows the row of an address in its view. */
  reveal(address: Address): Promise<void>;
  /** The runner of edits, which changes a server once the user has confirmed a plan. */
  readonly editor: Pick<
    EditRunner,
    | "askToAllow"
    | "run"
    | "submit"
    | "submitCell"
    | "undo"
    | "reviewUndo"
    | "runPlan"
    | "applyConfirmed"
    | "onDidDepart"
    | "onDidEdit"
    | "onDidWrite"
  >;
}

export type RestorePanel = (panel: WebviewPanel, state: unknown) => void;

/** What a feature gets when it is activated. */
export interface FeatureContext extends FeatureHost {
  readonly preview: Preview;
  /** Each feature with watches adds the function that lists them. */
  readonly watchLists: (() => WatchItem[])[];
  report(error: unknown): void;
  /** Implements commands that src/features/features.ts declares. */
  addCommands(commands: Readonly<Record<string, Command>>): void;
  addRestorer(panel: PanelId, restore: RestorePanel): void;
  addOverlay(system: System, overlay: Overlay): void;
  /** Returns what all features add to the rows of the system with this ID. */
  findOverlay(system: string): Overlay | undefined;
}
