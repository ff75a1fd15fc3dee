import type { Page } from "playwright-core";
import { systems } from "../../src/systems/index";
import { eventually } from "../support/eventually";
import { isProfile, type Row } from "./rows";
import { TreeView } from "./tree-view";

/** The name of the default sidebar's view. */
export const SINGLE_TREE = "Cluster Observer";

export const isSystemTitle = (name: string): boolean => systems.some(({ title }) => title === name);

/**
 * The single tree, for a test of one system. A path begins with a connection: "shop" is this system's connection in
 * that profile, and "shop › cache" is one with a name of its own.
 */
export class SystemTree extends TreeView {
  constructor(
    page: Page,
    private readonly system: string,
    settle?: () => Promise<void>,
  ) {
    super(page, SINGLE_TREE, settle);
  }

  protected override toLabels(path: readonly string[], rows: readonly Row[]): readonly string[] {
    const [first = "", ...below] = path;
    const [profile = "", connection = this.system] = first.split(" › ");
    const hasProfile = !isSystemTitle(profile) && rows.some((row) => isProfile(row, profile));
    return hasProfile ? [profile, connection, ...below] : path;
  }

  /** Collapses the connections of other systems. Among them, this system's only connection is expanded. */
  async makeRoom(): Promise<void> {
    await eventually("the first rows", async () => (await this.rows()).length > 0);
    const rows = await this.allRows();
    const toPath = ({ label, level, index }: Row) => {
      const profile = rows.findLast((row) => row.index < index && row.level < level);
      return profile ? `${profile.label} › ${label}` : label;
    };
    const connections = rows.filter(({ label }) => isSystemTitle(label));
    const others = connections.filter(({ label }) => label !== this.system);
    const [own, second] = connections.filter(({ label }) => label === this.system);
    for (const row of others) if (row.expanded) await this.collapse(toPath(row));
    if (own && !second && others.length) await this.expand(toPath(own));
  }
}
