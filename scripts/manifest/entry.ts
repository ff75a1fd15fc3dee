import type { System } from "../../src/core/contract/system";

/** The beginning of the ids of all commands, views and settings. */
export const ID = "clusterObserver";

export type Json = string | number | boolean | Json[] | { [key: string]: Json };
export type Entry = { [key: string]: Json };

/** The beginning of a system's context keys. */
export const toKeyPrefix = (system: System): string => `${ID}.${system.id}`;

export const TREE = `${ID}.tree`;

export const IN_TREE = `view == ${TREE}`;

/** A `when` clause for the rows of a system. */
export const rowOfSystem = (system: System): string => `${IN_TREE} && viewItem =~ / system:${system.id}$/`;

export const item = (id: string, when: string, group: string): Entry => ({ command: `${ID}.${id}`, when, group });

/** Binds Ctrl+Enter to the command that sends an editor's text. */
export const bindSendKey = (id: string, when: string): Entry => ({
  command: `${ID}.${id}`,
  key: "ctrl+enter",
  mac: "cmd+enter",
  when: `editorTextFocus && ${when}`,
});
