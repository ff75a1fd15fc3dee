import { l10n, MarkdownString, ThemeColor, ThemeIcon, TreeItem, TreeItemCollapsibleState, version } from "vscode";
import type { ConnectionState } from "../../connections/connection-state";
import { getOutage, getPausedContainers, isNotRunning } from "../../connections/connection-state";
import { describePaused } from "../../connections/outage";
import type { Color } from "../../connections/profile-fields";
import { findMapping } from "../../core/address-mapping";
import { shown } from "../../core/bytes";
import { findRemedy } from "../../core/container-remedy";
import type { Fact } from "../../core/contract/fact";
import type { Connection, Node, Tone } from "../../core/contract/system";
import { type Failure, type FailureCode, formatReason, isFailure } from "../../core/failure";
import { count, duration, text } from "../../core/text";
import { formatCodeBlock } from "../../core/wording/code-block";
import type { Sessions } from "../../observer/sessions";
import { localize, localizeAll } from "../localize";
import { toThemeColorId } from "../theme-color";
import { supportsChildIds } from "./child-ids";
import { buildClick } from "./clicks";
import { buildContextValue } from "./context-value";
import { readableName } from "./readable-name";
import {
  addressOfRow,
  connectionOf,
  type Extra,
  type Note,
  type NoteRow,
  type ParentRow,
  type Row,
  rowId,
  toNode,
} from "./rows";
import { getDrawnDetail } from "./same-node";

export interface ConnectionLook {
  readonly label: string;
  readonly state: ConnectionState;
  readonly color: Color | undefined;
  readonly production: boolean;
  readonly endpoint: string;
  readonly filter?: string;
  /** true: it starts expanded */
  readonly isExpanded?: boolean;
}

const HAS_CHILD_IDS = supportsChildIds(version);

export const TONES: Record<Tone, string> = {
  muted: "disabledForeground",
  warning: "list.warningForeground",
  error: "list.errorForeground",
  success: "testing.iconPassed",
};

/** The one place where a row becomes a TreeItem. Called for every row of a level at once: synchronous and cheap. */
export function buildTreeItem(row: Row, look: (row: ParentRow) => ConnectionLook, extra?: Extra): TreeItem {
  const item =
    row.type === "connection"
      ? connectionItem(look(row), editable(row), extra)
      : row.type === "node"
        ? nodeItem(row.node, connectionOf(row), extra)
        : noteItem(row, look(row.parent));
  if (row.type === "node") item.command = buildClick(row);
  // Without an ID, VS Code identifies a row by its label and its parent.
  if (HAS_CHILD_IDS || row.type === "connection") item.id = rowId(row);
  return item;
}

/** Marks rows that may be changed, for the `when` clauses of menus. */
const editable = (row: Row): string => (connectionOf(row).profile.access === "edit" ? " editable" : "");

function connectionItem(look: ConnectionLook, mark: string, extra: Extra = {}): TreeItem {
  const { Expanded, Collapsed } = TreeItemCollapsibleState;
  const item = new TreeItem(look.label, look.isExpanded ? Expanded : Collapsed);
  const verdict = connectionVerdict(look.state, extra);
  item.iconPath = verdict.icon ?? connectionIcon(look);
  // Only states that need attention are shown. A problem precedes the address, since a narrow view cuts off the end.
  const failure = look.state.state === "failed" && stateWords(look.state);
  const progress = look.state.state === "connecting" && stateWords(look.state);
  const parts = [
    look.filter && l10n.t("filter: {0}", look.filter),
    verdict.trouble,
    failure,
    look.endpoint,
    look.production && l10n.t("production"),
    verdict.notes,
    progress,
  ];
  item.description = parts.filter(Boolean).join(" · ");
  item.contextValue = `connection.${look.state.state}${mark} ${extra.marks ?? ""}`.trimEnd();
  item.accessibilityInformation = { label: l10n.t("connection {0}, {1}", look.label, item.description) };
  return item;
}

interface ConnectionVerdict {
  /** the health, good or bad */
  readonly line?: string;
  /** the health if it needs attention; only then does it precede the address */
  readonly trouble?: string;
  /** what follows the address, such as "watched" */
  readonly notes?: string;
  readonly icon?: ThemeIcon;
}

/** What an overlay says about a connection. Unless it is an error, a failed connection has its own, shorter words. */
function connectionVerdict(
  { state }: ConnectionState,
  { detail: [health, ...notes] = [], icon, tone }: Extra = {},
): ConnectionVerdict {
  if (state !== "connected" && tone !== "error") return {};
  const line = health && localize(health);
  return {
    line,
    trouble: tone === "success" ? undefined : line,
    notes: localizeAll(notes),
    icon: icon ? new ThemeIcon(icon, tone && new ThemeColor(TONES[tone])) : undefined,
  };
}

/** The colour stands for the profile, a lock for production, a warning for a failure. */
function connectionIcon({ state, color, production }: Omit<ConnectionLook, "label" | "endpoint">): ThemeIcon {
  if (isNotRunning(state))
    return new ThemeIcon(getPausedContainers(state) ? "debug-pause" : "debug-disconnect", new ThemeColor(TONES.muted));
  if (state.state === "failed") return new ThemeIcon("warning", new ThemeColor("list.errorForeground"));
  return new ThemeIcon(production ? "lock" : "server", color && new ThemeColor(toThemeColorId(color)));
}

function nodeItem(node: Node, connection: Connection, extra: Extra = {}): TreeItem {
  const label = node.title ? localize(node.title) : shown(node.label);
  const item = new TreeItem(
    node.shortLabel ?? label,
    node.expandable ? TreeItemCollapsibleState.Collapsed : TreeItemCollapsibleState.None,
  );
  const tone = extra.tone ?? node.tone;
  item.description = localizeAll([
    ...(extra.detail ?? []),
    ...readableName(node),
    ...(extra.replacesDetail ? [] : getDrawnDetail(node)),
  ]);
  const color = tone ? TONES[tone] : node.iconColor;
  item.iconPath = new ThemeIcon(extra.icon ?? node.icon, color ? new ThemeColor(color) : undefined);
  item.contextValue = buildContextValue(node, connection, extra.marks);
  const role = node.role ? localize(node.role) : "";
  item.accessibilityInformation = { label: [role, label, item.description].filter(Boolean).join(", ") };
  return item;
}

/** For the title of a view. */
function noteItem(row: NoteRow, connection: ConnectionLook): TreeItem {
  const { label, icon, command, tooltip, color, title } = outageLook(row.note, connection) ?? noteLook(row.note);
  const item = new TreeItem(label, TreeItemCollapsibleState.None);
  item.iconPath = new ThemeIcon(icon, color ? new ThemeColor(color) : undefined);
  item.contextValue = row.note.kind === "partial" ? `note partial.${row.note.partial.state}` : `note ${row.note.kind}`;
  item.tooltip = tooltip ?? "";
  if (command) item.command = { command: `clusterObserver.${command}`, title: title ?? label, arguments: [row] };
  return item;
}

interface NoteLook {
  readonly label: string;
  readonly icon: string;
  readonly command?: string;
  readonly title?: string;
  readonly tooltip?: string | MarkdownString;
  readonly color?: string;
}

/** The calm note in place of the failure of a server that is not running. */
function outageLook(note: Note, { state }: ConnectionLook): NoteLook | undefined {
  const outage = getOutage(state);
  if (note.kind !== "failure" || outage?.kind !== "notRunning") return undefined;
  const { composeFile, takenPort, explanation } = outage;
  const holder = findRemedy(takenPort);
  if (state.state === "failed" && holder?.kind === "showContainers")
    return {
      ...noteLook({ ...note, failure: state.failure }),
      label: l10n.t("Its port belongs to {0}", holder.name),
      icon: "warning",
      color: "list.warningForeground",
    };
  if (state.state === "failed" && explanation)
    return {
      ...noteLook({ ...note, failure: state.failure }),
      label: localize(explanation.why),
      icon: "info",
      color: TONES.muted,
    };
  const label = composeFile ? l10n.t("Defined in {0}", composeFile) : l10n.t("Waiting for it to start");
  return { ...noteLook(note), label, icon: "watch", color: TONES.muted };
}

function noteLook(note: Note): NoteLook {
  switch (note.kind) {
    case "more":
      return {
        label: note.left === undefined ? l10n.t("Load more") : localize(text("Load more, {0} left", count(note.left))),
        icon: "fold-down",
        command: "loadMore",
      };
    case "full":
      return {
        label:
          note.left === undefined
            ? localize(text("{0} rows shown, more available", count(note.shown)))
            : localize(text("{0} rows shown, {1} more", count(note.shown), count(note.left))),
        icon: "filter",
        command: "filterOf",
        tooltip: l10n.t("Use the filter or a “Go to” command to find the others."),
      };
    case "partial":
      return partialLook(note.partial);
    case "failure":
      return {
        label: localize(note.failure.code === "invalid" ? formatReason(note.failure) : note.failure.what),
        icon: "error",
        color: "list.errorForeground",
        command: "explain",
        tooltip: failureTooltip(note.failure),
      };
    case "stale":
      return {
        label: localize(text("Read {0} ago · Refresh", duration(note.age))),
        icon: "history",
        command: "refreshNode",
        tooltip: l10n.t("Rows do not follow the server in production, after a failure, or if listing them is costly."),
      };
    case "stopped":
      return { label: l10n.t("Stopped. Click to load"), icon: "debug-pause", command: "retry" };
    case "empty":
      return {
        label: note.filter ? l10n.t("Nothing here matches “{0}”", note.filter) : l10n.t("Nothing here"),
        icon: "dash",
        color: "disabledForeground",
      };
  }
}

function partialLook(partial: Extract<Note, { kind: "partial" }>["partial"]): NoteLook {
  const message = localize(partial.why);
  const warning = { label: message, icon: "warning", color: "list.warningForeground", tooltip: message };
  if (partial.state !== "scanning" && (findMapping(partial.why) || findRemedy(partial.why)))
    return { ...warning, command: "explain" };
  switch (partial.state) {
    case "scanning":
      return { label: message, icon: "loading~spin" };
    case "resume":
      return {
        label: l10n.t("Continue · {0}", message),
        tooltip: message,
        icon: "debug-continue",
        command: "resume",
        title: message,
      };
    case "final":
      return warning;
  }
}

/** The state of a connection in a word or two. The tooltip has the full explanation. */
function stateWords(state: ConnectionState): string {
  switch (state.state) {
    case "closed":
      return l10n.t("not connected");
    case "connecting":
      return l10n.t("connecting…");
    case "connected":
      return l10n.t("connected");
    case "failed": {
      const remedy = findRemedy(state.failure.what);
      if (remedy?.kind === "showContainers") return l10n.t("{0} has its port", remedy.name);
      if (remedy) return l10n.t("needs a relay");
      const paused = getPausedContainers(state);
      if (paused) return localize(describePaused(paused));
      if (isNotRunning(state)) return l10n.t("not running");
      // The row has the address of the profile, which has responded.
      return state.failure.mapping ? l10n.t("advertised node unreachable") : failureWords(state.failure.code);
    }
  }
}

function failureWords(code: FailureCode): string {
  const labels: Partial<Record<FailureCode, string>> = {
    refused: l10n.t("connection refused"),
    unresolvable: l10n.t("host not found"),
    unreachable: l10n.t("host unreachable"),
    timeout: l10n.t("no answer"),
    closed: l10n.t("connection lost"),
    tls: l10n.t("TLS failed"),
    authentication: l10n.t("not signed in"),
    denied: l10n.t("access denied"),
    protocol: l10n.t("not the expected server"),
    unsupported: l10n.t("not supported"),
    unavailable: l10n.t("not available"),
  };
  return labels[code] ?? l10n.t("failed");
}

/** The tooltip of a row. Data from servers is added as text, never as markdown. */
export async function buildTooltip(
  row: ParentRow,
  sessions: Sessions,
  signal: AbortSignal,
  more: (node: Node) => readonly Fact[],
): Promise<MarkdownString | undefined> {
  if (row.type === "connection") {
    const state = sessions.state(row.connection);
    if (state.state === "failed") return failureTooltip(state.failure);
    // Hovering must not open a connection.
    if (state.state !== "connected") return undefined;
  }
  const address = addressOfRow(row);
  try {
    const facts = await sessions.describe(address, signal);
    const verdict = more(toNode(row));
    if (row.type === "connection") {
      const title = `${row.connection.profile.name} › ${row.connection.name}`;
      return factsTooltip(title, [...verdict, ...facts], CONNECTION + verdict.length);
    }
    const title = row.node.name ?? row.node.label;
    const decoded = readableName(row.node).map((value) => ({ label: text("Decoded name"), value }));
    const open = decoded.length + DECISIVE + (verdict.length ? VERDICT : 0);
    return factsTooltip(title, [...decoded, ...verdict, ...facts], open);
  } catch (error) {
    return isFailure(error) ? failureTooltip(error) : undefined;
  }
}

/** Number of facts that are always shown; the others are behind “Details”. */
const DECISIVE = 3;
/** Number of facts that an overlay puts first: a verdict and its reason. */
const VERDICT = 2;
/** Number of facts about a connection that are always shown: who answers and how it is. A cluster has more for each node. */
const CONNECTION = 8;

/** @param open facts that are shown at once */
function factsTooltip(title: string, facts: readonly Fact[], open: number): MarkdownString {
  const markdown = new MarkdownString().appendMarkdown(`**${escaped(title)}**`);
  // Only for `<details>`: everything else is added as text.
  markdown.supportHtml = true;
  for (const fact of facts.slice(0, open)) appendFact(markdown, fact);
  const rest = facts.slice(open);
  if (rest.length === 0) return markdown;
  for (const { brief } of rest) if (brief) markdown.appendMarkdown(`\n\n${escaped(localize(brief))}`);
  markdown.appendMarkdown(`\n\n<details><summary>${escaped(l10n.t("Details"))}</summary>\n`);
  for (const fact of rest) appendFact(markdown, fact);
  // VS Code lets the pointer enter a tooltip only if it contains a link, so an empty one is added.
  return markdown.appendMarkdown("\n\n</details><a></a>");
}

function appendFact(markdown: MarkdownString, { label, value, content, isSelfExplanatory }: Fact): void {
  const line = isSelfExplanatory ? localize(value) : `${localize(label)}: ${localize(value)}`;
  markdown.appendMarkdown(`\n\n${escaped(line)}`);
  if (content !== undefined)
    markdown.appendMarkdown(formatCodeBlock(content, /^\s*[{[]/.test(content) ? "json" : "plaintext"));
}

/** `appendText` leaves `<` and `&` as they are, which are HTML here. */
const escaped = (text: string): string =>
  wrappable(shown(text))
    .replace(/&(?!nbsp;)/g, "&amp;")
    .replaceAll("<", "&lt;");

/** `appendText` makes each space one that does not break, so that long sentences would be broken within words. */
export const wrappable = (text: string): string =>
  new MarkdownString().appendText(text).value.replace(/(?<=[^;\s])&nbsp;(?=[^&\s])/g, " ");

function failureTooltip(failure: Failure): MarkdownString {
  const markdown = new MarkdownString();
  for (const part of [failure.what, failure.why, failure.fix]) {
    if (part) markdown.appendMarkdown(`${wrappable(localize(part))}\n\n`);
  }
  return markdown;
}
