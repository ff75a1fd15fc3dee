import type { System } from "../../src/core/contract/system";

/** The beginning of the ids of all commands, views and settings. */
export const ID = "clusterObserver";

export type Json = string | number | boolean | Json[] | { [key: string]: Json };
export type Entry = { [key: string]: Json };

export const viewId = (system: System): string => `${ID}.${system.id}`;

/** The view that has all systems, and the `when` clause of its setting. */
export const SINGLE_TREE = { id: `${ID}.tree`, isOn: `config.${ID}.singleTree` };

/** A `when` clause for the rows of a system, in its own view or in the single tree. */
export const rowOfSystem = (system: System): string =>
  `(view == ${viewId(system)} || view == ${SINGLE_TREE.id} && viewItem =~ / system:${system.id}$/)`;

export const item = (id: string, when: string, group: string): Entry => ({ command: `${ID}.${id}`, when, group });

/** Binds Ctrl+Enter to the command that sends an editor's text. */
export const bindSendKey = (id: string, when: string): Entry => ({
  command: `${ID}.${id}`,
  key: "ctrl+enter",
  mac: "cmd+enter",
  when: `editorTextFocus && ${when}`,
});
