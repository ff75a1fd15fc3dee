// The groups of the Settings editor. Their titles are `settingGroup.<id>` of package.nls*.json.
import { systems } from "../../src/systems/index";
import { type Entry, ID } from "./entry";

/** The names of each group's settings. The groups appear in this order. */
const GROUPS: Readonly<Record<string, RegExp>> = {
  connections: /^(profiles|timeout|containers\.enabled)$/,
  browsing: /^(pageSize|liveTrees|hover|previewSize|decode|search\.hide|searches|links)$/,
  editing: /^(confirmCellEdits$|undo\.)/,
  findings: /^(changes\.|findings$|locks\.warnAfter$|programs\.)/,
  systems: new RegExp(`^(${systems.map(({ id }) => id).join("|")})\\.`),
  intervals: /\.(interval|watchInterval)$/,
};

export function groupSettings(settings: readonly (readonly [name: string, schema: object])[]): Entry[] {
  for (const [name] of settings) {
    const groups = Object.values(GROUPS).filter((pattern) => pattern.test(name));
    if (groups.length !== 1) throw new Error(`The setting ${name} needs exactly one group in setting-groups.ts`);
  }
  return Object.entries(GROUPS).map(([id, pattern], position) => {
    const own = settings.filter(([name]) => pattern.test(name));
    return {
      id: `${ID}.${id}`,
      title: `%settingGroup.${id}%`,
      order: position + 1,
      properties: Object.fromEntries(
        own.map(([name, schema], index) => [`${ID}.${name}`, { ...schema, order: index + 1 }]),
      ),
    };
  });
}
