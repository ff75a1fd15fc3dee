// Reads the menu of a row from package.json, as VS Code does.
import assert from "node:assert/strict";
import manifest from "../../package.json";
import { getOrCreate } from "../../src/core/collections/group-by";

interface MenuEntry {
  readonly command?: string;
  readonly submenu?: string;
  readonly when: string;
  readonly group?: string;
}
export interface MenuRow {
  readonly view: string;
  readonly viewItem: string;
}

export const PREFIX = "clusterObserver.";
const menus: Readonly<Record<string, readonly MenuEntry[]>> = manifest.contributes.menus;

const patterns = new Map<string, RegExp>();
const evaluated = new Map<string, boolean>();
const toDigit = (value: boolean) => (value ? "1" : "0");

/** Evaluates a `when` clause. Keys such as `compareFrom` are true, which gives the longest menu. */
function holds(when: string, row: MenuRow): boolean {
  const digits = when
    .replace(/(view|viewItem) =~ \/([^/]*)\//g, (_, key: keyof MenuRow, source) =>
      toDigit(getOrCreate(patterns, source, () => new RegExp(source)).test(row[key])),
    )
    .replace(/view == ([\w.]+)/g, (_, view) => toDigit(view === row.view))
    .replace(/clusterObserver[\w.]+/g, "1");
  return getOrCreate(evaluated, digits, () => evaluate(digits));
}

/** Evaluates an expression of 0 and 1. */
function evaluate(digits: string): boolean {
  const reduced = digits.replace(/\(([^()]*)\)/g, (_, inner) => toDigit(evaluate(inner)));
  if (reduced !== digits) return evaluate(reduced);
  assert.match(digits, /^!?[01]( (&&|\|\|) !?[01])*$/);
  return digits.split(" || ").some((all) => all.split(" && ").every((one) => one === "1" || one === "!0"));
}

/** The commands and the submenus with entries that a row has in a menu. */
export const listEntries = (row: MenuRow, menu = "view/item/context"): string[] =>
  (menus[menu] ?? [])
    .filter(({ group, when }) => !group?.startsWith("inline") && holds(when, row))
    .filter(({ submenu }) => !submenu || listEntries(row, submenu).length > 0)
    .map(({ command, submenu }) => (command ?? submenu ?? "").slice(PREFIX.length));

export const listCommands = (row: MenuRow): string[] =>
  listEntries(row).flatMap((id) => (menus[PREFIX + id] ? listEntries(row, PREFIX + id) : id));
