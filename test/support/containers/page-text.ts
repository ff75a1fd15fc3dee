// What the two panels show of a project, as plain text, without an editor.
import assert from "node:assert/strict";
import { english, inEnglish } from "../../../src/core/text";
import { findInGroups } from "../../../src/features/trouble/findings";
import { groupDetails } from "../../../src/vscode/panels/pages/lag/group-details";
import { rowTone, rowWords } from "../../../src/vscode/panels/pages/monitors/lag-figures";
import type { Section } from "../../../src/webview/panel/protocol/sections";
import { NEVER } from "../session";
import type { ProjectWindow } from "./project-window";

const SHOWN = ["title", "text", "note", "label"];

/** One line for each sentence, event and row. */
export function formatSections(sections: readonly Section[]): string {
  const listWords = (value: unknown, key = ""): string[] => {
    if (typeof value === "string") return SHOWN.includes(key) ? [value] : [];
    if (Array.isArray(value)) return value.flatMap((one) => ["\n", ...listWords(one)]);
    const entries = Object.entries(value ?? {}).filter(([name]) => name !== "columns");
    return entries.flatMap(([name, one]) => listWords(one, key === "cells" && typeof one === "string" ? "text" : name));
  };
  const lines = listWords(sections).filter(Boolean).join(" | ").split("\n");
  return lines.flatMap((line) => line.replace(/^[ |]+|[ |]+$/g, "") || []).join("\n");
}

/** Takes a sample, and returns a group's row, its details, and what the sidebar counts of it. */
export async function readGroupPage(
  { observer, at }: Pick<ProjectWindow, "observer" | "at">,
  connection: string,
  id: string,
) {
  const { lag } = await observer.monitors();
  const snapshot = await lag.readOnce(at(connection), [id], NEVER);
  const group = snapshot.groups[0] ?? assert.fail(`There is no group ${id}.`);
  const { programs } = observer.programs.getFacts(at(connection));
  const { sections = [] } = groupDetails(snapshot, id, english(), [], { programs }) ?? {};
  return {
    group,
    row: `${inEnglish(rowWords(group))} (${rowTone(group)})`,
    details: formatSections(sections),
    alerts: findInGroups(snapshot, false)
      .findings.filter(({ severity }) => severity !== "info")
      .map(({ state }) => state),
    /** The lines of the log that the first button opens, up to its moment. */
    async readLog(): Promise<string> {
      const [, container = "", moment] = /"showLog","row":"(\w+)@?([\d.]*)"/.exec(JSON.stringify(sections)) ?? [];
      const log = await observer.programs.containers?.readLog(container, Number(moment) || Infinity, NEVER);
      return (log?.lines.slice(0, log.linesBefore) ?? []).map(({ text }) => text).join("\n");
    },
  };
}
