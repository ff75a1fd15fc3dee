import { l10n, ThemeColor, ThemeIcon, TreeItem } from "vscode";
import type { Profile } from "../../connections/profile";
import { connectionAddress } from "../../core/address";
import { same } from "../../core/collections/same";
import type { Connection } from "../../core/contract/system";
import { text } from "../../core/text";
import { overview } from "../../features/features";
import type { TroubleSummary } from "../../features/trouble/summary";
import { findSystem, offering } from "../../systems/index";
import { toThemeColorId } from "../theme-color";
import type { ClusterView } from "./cluster-view";
import { formatAge } from "./items";
import { buildOverviewCommand } from "./overview-row";
import { profileItem } from "./profiles-view";
import type { TreeServices } from "./tree-services";
import { buildTroubleItem, type TroubleRows } from "./trouble-rows";

/** A row that opens a page of a whole profile. Commands take it for the profile's own row. */
export interface PageLinkRow {
  readonly type: "profile";
  readonly profile: Profile;
  content: PageContent;
}

type PageContent = TroubleSummary | { readonly topic: "overview"; readonly ages: readonly string[] };

export const isPageLinkRow = (row: object): row is PageLinkRow => "content" in row;

const listTopics = (contents: readonly PageContent[]) => contents.map(({ topic }) => topic);

/**
 * The rows Overview, Consumer Lag, Jobs and Locks of the single tree. They are there before anything is
 * connected, so that the rows below them do not move.
 */
export class PageRows {
  /** The rows that VS Code has got. Each stays the same object, so that it can be repainted alone. */
  private readonly shown = new WeakMap<Profile, readonly PageLinkRow[]>();

  constructor(
    private readonly services: TreeServices,
    private readonly views: readonly ClusterView[],
    private readonly trouble: TroubleRows,
  ) {}

  list(profile: Profile): readonly PageLinkRow[] {
    const rows = this.listContents(profile).map((content): PageLinkRow => {
      const known = this.shown.get(profile)?.find((row) => row.content.topic === content.topic);
      return known ? Object.assign(known, { content }) : { type: "profile", profile, content };
    });
    this.shown.set(profile, rows);
    return rows;
  }

  /** Updates the rows. Returns those that look different, or undefined if some have come or gone. */
  takeChanged(): PageLinkRow[] | undefined {
    const changed: PageLinkRow[] = [];
    for (const profile of this.services.profiles.all) {
      const before = this.shown.get(profile)?.map(({ content }) => content);
      if (!before) continue;
      const rows = this.list(profile);
      if (!same(listTopics(before), listTopics(rows.map(({ content }) => content)))) return undefined;
      changed.push(...rows.filter(({ content }, at) => !same(content, before[at])));
    }
    return changed;
  }

  getTreeItem({ profile, content }: PageLinkRow): TreeItem {
    return content.topic === "overview" ? this.buildOverviewItem(profile, content.ages) : buildTroubleItem(content);
  }

  private listContents(profile: Profile): PageContent[] {
    // VS Code does not show the description of a view that is alone in the sidebar.
    const ages = this.views.flatMap(({ system, tree: { stale } }) =>
      stale?.name === profile.name ? formatAge({ ...stale, name: system.title }) : [],
    );
    const summaries = [this.summarize(profile, "lag"), this.summarizeJobs(profile), this.summarize(profile, "locks")];
    return [{ topic: "overview", ages }, ...summaries.filter((summary) => summary !== undefined)];
  }

  /** Most servers have no job queues, so the row says nothing until one is found. */
  private summarizeJobs(profile: Profile): TroubleSummary | undefined {
    const usual = profile.connections.find(({ system }) => findSystem(system)?.offers?.lag?.kinds.includes("jobs"));
    if (!usual) return undefined;
    const target = { connection: connectionAddress(usual) };
    return (
      this.trouble.findSummary(profile, "jobs") ?? { topic: "jobs", level: "unknown", words: [], gaps: [], target }
    );
  }

  /** Undefined if no connection of the profile has that page. */
  private summarize(profile: Profile, topic: "lag" | "locks"): TroubleSummary | undefined {
    const usual = findUsualConnection(profile, topic);
    if (!usual) return undefined;
    const target = { connection: connectionAddress(usual) };
    const found = this.trouble.findSummary(profile, topic);
    if (!found) return { topic, level: "unknown", words: [text("not checked")], gaps: [], target };
    // “kafka not checked” leads to Kafka, and not to the Redis that happens to be open.
    const isCalm = found.target.id === undefined && !found.target.trace;
    return isCalm && this.services.observer.state(usual).state === "closed" ? { ...found, target } : found;
  }

  /** The only profile has no row, so this one shows its name, color and access, and has its menu. */
  private buildOverviewItem(profile: Profile, ages: readonly string[]): TreeItem {
    const own = this.services.profiles.all.length === 1 ? profileItem(profile) : undefined;
    const item = new TreeItem(l10n.t("Overview"));
    item.description = [...ages, ...(own ? [profile.name, own.description] : [])].join(" · ");
    item.tooltip = [item.label, item.description].filter(Boolean).join(" · ");
    item.iconPath = new ThemeIcon(overview.icon, own && profile.color && new ThemeColor(toThemeColorId(profile.color)));
    item.contextValue = own?.contextValue ?? "overview";
    item.command = buildOverviewCommand(profile);
    item.accessibilityInformation = { label: item.tooltip };
    return item;
  }
}

/** The connection whose page users expect. For lag, a broker precedes Redis. */
function findUsualConnection({ connections }: Profile, topic: "lag" | "locks"): Connection | undefined {
  const all = offering(topic, connections);
  return all.find(({ system }) => topic !== "lag" || !findSystem(system)?.offers?.lag?.subject) ?? all[0];
}
