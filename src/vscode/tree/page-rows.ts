import { l10n, MarkdownString, ThemeColor, ThemeIcon, TreeItem } from "vscode";
import type { Profile } from "../../connections/profile";
import { connectionAddress } from "../../core/address";
import { same } from "../../core/collections/same";
import type { Connection } from "../../core/contract/system";
import { duration, type Text, text } from "../../core/text";
import { overview } from "../../features/features";
import type { TroubleSummary, TroubleTopic } from "../../features/trouble/summary";
import { connectionLabel, findSystem, offering } from "../../systems/index";
import { localize, localizeAll } from "../localize";
import { SECTION } from "../settings";
import { toThemeColorId } from "../theme-color";
import type { ClusterTree } from "./cluster-tree";
import { TONES, wrappable } from "./items";
import { buildOverviewCommand, profileItem } from "./profile-rows";
import type { TreeServices } from "./tree-services";
import type { TroubleChecks } from "./trouble-checks";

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
 * The rows Overview, Consumer Lag, Jobs and Locks of each profile. They are there before anything is
 * connected, so that the rows below them do not move.
 */
export class PageRows {
  /** The rows that VS Code has got. Each stays the same object, so that it can be repainted alone. */
  private readonly shown = new WeakMap<Profile, readonly PageLinkRow[]>();

  constructor(
    private readonly services: TreeServices,
    private readonly tree: ClusterTree,
    private readonly trouble: TroubleChecks,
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
    const ages = this.tree.stale
      .filter(({ connection }) => connection.profile.id === profile.id)
      .map(({ connection, age }) => localize(text("{0}: read {1} ago", connectionLabel(connection), duration(age))));
    const checked = this.trouble.summarize(profile);
    const find = (topic: TroubleTopic) => checked.find((summary) => summary.topic === topic);
    const summaries = [
      this.summarize(profile, "lag", find("lag")),
      this.summarizeJobs(profile, find("jobs")),
      this.summarize(profile, "locks", find("locks")),
    ];
    return [{ topic: "overview", ages }, ...summaries.filter((summary) => summary !== undefined)];
  }

  /** Most servers have no job queues, so the row says nothing until one is found. */
  private summarizeJobs(profile: Profile, found?: TroubleSummary): TroubleSummary | undefined {
    const usual = profile.connections.find(({ system }) => findSystem(system)?.offers?.lag?.kinds.includes("jobs"));
    if (!usual) return undefined;
    const target = { connection: connectionAddress(usual) };
    return found ?? { topic: "jobs", level: "unknown", words: [], gaps: [], target };
  }

  /** Undefined if no connection of the profile has that page. */
  private summarize(profile: Profile, topic: "lag" | "locks", found?: TroubleSummary): TroubleSummary | undefined {
    const usual = findUsualConnection(profile, topic);
    if (!usual) return undefined;
    const target = { connection: connectionAddress(usual) };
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

const TOPICS: Readonly<Record<TroubleTopic, { readonly label: Text; readonly icon: string }>> = {
  lag: { label: text("Consumer Lag"), icon: "graph-line" },
  jobs: { label: text("Jobs"), icon: "checklist" },
  locks: { label: text("Locks"), icon: "lock" },
};

/** The most gaps that a tooltip lists. The panel has the rest. */
const MAX_GAPS = 5;

function buildTroubleItem({ topic, level, words, gaps, target }: TroubleSummary): TreeItem {
  const item = new TreeItem(localize(TOPICS[topic].label));
  item.description = localizeAll(words);
  item.iconPath = buildLevelIcon(level, TOPICS[topic].icon);
  const parts = [item.label, item.description].filter(Boolean);
  const lines = [parts.join(" · "), ...gaps.slice(0, MAX_GAPS).map((gap) => localize(gap))];
  item.tooltip = new MarkdownString(lines.map(wrappable).join("\n\n"));
  item.contextValue = "trouble";
  item.command = { command: `${SECTION}.showTrouble`, title: l10n.t("Open"), arguments: [topic, target] };
  item.accessibilityInformation = { label: parts.join(", ") };
  return item;
}

/** @param icon is shown while there is no trouble */
function buildLevelIcon(level: TroubleSummary["level"], icon: string): ThemeIcon {
  return level === "ok" || level === "unknown"
    ? new ThemeIcon(icon, level === "unknown" ? new ThemeColor(TONES.muted) : undefined)
    : new ThemeIcon(level, new ThemeColor(level === "info" ? "editorInfo.foreground" : TONES[level]));
}
