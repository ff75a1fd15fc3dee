import { type Command, env, l10n, ThemeColor, ThemeIcon, type TreeItem, TreeItemCheckboxState, Uri } from "vscode";
import { localUses, remarks } from "../../../connections/import/describe";
import type { ProjectEnvironment } from "../../../connections/import/environments";
import type { Profile } from "../../../connections/profile";
import type { OfferedServer, ProjectOffer, UnpublishedService } from "../../../connections/project/offer";
import type { ServerGroup } from "../../../connections/running/running-servers";
import { shown } from "../../../core/bytes";
import { duration, text } from "../../../core/text";
import { findSystem } from "../../../systems/index";
import { localize } from "../../localize";
import { SECTION } from "../../settings";
import { candidateLabel, sourceLabel } from "../import/pick-candidates";

/** The servers of development, and the other environments, which the user may check. */
export interface ShownOffer extends ProjectOffer {
  readonly environments: readonly ProjectEnvironment[];
  /** The running tests whose servers no profile shows. */
  readonly tests: readonly ServerGroup[];
}

const join = (titles: readonly string[]): string => new Intl.ListFormat(env.language).format(new Set(titles));

/** The sentences above the rows. @param profile the project's, whose permissions the servers would get */
export function describeOffer(
  { servers, unpublished, environments }: ShownOffer,
  profile: Profile | undefined,
): string {
  const listTitles = (isUpdate: boolean) =>
    servers.filter(({ replaces }) => Boolean(replaces) === isUpdate).map(({ candidate }) => candidate.system.title);
  const used = [...listTitles(false), ...unpublished.map(getTitle)];
  const changed = listTitles(true);
  return [
    used.length && l10n.t("This project uses {0}.", join(used)),
    changed.length && l10n.t("This project's files have other settings for {0}.", join(changed)),
    !servers.length && environments.length && l10n.t("Check the environments to connect to."),
    servers.length && profile?.access === "edit" && l10n.t("Its profile allows editing."),
    servers.length && profile?.agents && l10n.t("Agents can read its profile."),
  ]
    .filter(Boolean)
    .join(" ");
}

/**
 * The action comes first, since the view may be too short for all rows.
 * @param profileName The profile that gets the servers of development.
 */
export const buildOfferRows = (
  { servers, unpublished, environments, tests }: ShownOffer,
  checked: ReadonlySet<string>,
  profileName: string,
): TreeItem[] => [
  ...(servers.length || environments.length ? [buildActionRow(servers)] : []),
  ...tests.map(buildTestRow),
  ...(environments.length ? joinServerRows(servers, profileName) : servers.map(buildServerRow)),
  ...environments.map((one) => buildEnvironmentRow(one, checked.has(one.key))),
  ...unpublished.flatMap(buildUnpublishedRows),
];

function buildActionRow(servers: readonly OfferedServer[]): TreeItem {
  const label = servers.some(({ replaces }) => replaces)
    ? l10n.t("Update and Connect")
    : l10n.t("Connect to This Project");
  return {
    label,
    iconPath: new ThemeIcon("play-circle", new ThemeColor("textLink.foreground")),
    tooltip: servers.length
      ? l10n.t("Saves these servers in a profile for this project only. No file in the project changes.")
      : undefined,
    accessibilityInformation: { label },
    command: { command: `${SECTION}.acceptOffer`, title: label },
  };
}

/** The labels of a test's containers name no project, so the row claims none. */
function buildTestRow({ key, name, startedAt, servers }: ServerGroup): TreeItem {
  const titles = join(servers.map(({ candidate }) => candidate.system.title));
  const label = name === "Testcontainers" ? l10n.t("{0} of a test", titles) : l10n.t("{0} of {1}", titles, name);
  const containers = servers.map(
    ({ candidate, container }) => `${candidateLabel(candidate)} · ${shown(container.name)}`,
  );
  return {
    id: key,
    label,
    description: localize(text("started {0} ago", duration(Math.max(1_000, Date.now() - startedAt)))),
    iconPath: new ThemeIcon("beaker", new ThemeColor("textLink.foreground")),
    tooltip: [
      l10n.t("Click to show these servers while they run. They are read-only, and are not saved."),
      ...containers,
    ].join("\n"),
    command: { command: `${SECTION}.showContainers`, title: label, arguments: [key] },
  };
}

function buildServerRow({ candidate, replaces, composeProject, actualPort }: OfferedServer): TreeItem {
  const { system, resolved, sources } = candidate;
  const [now, before] = [system.endpoint(resolved), replaces && system.endpoint(replaces.values)];
  const moved = before && before !== now ? [l10n.t("was {0}", shown(before))] : [];
  const project = composeProject ? [l10n.t("project {0}", shown(composeProject))] : [];
  const files = new Set(sources.map(({ file }) => sourceLabel({ file })));
  const notes = remarks(candidate).map((remark) => shown(localize(remark)));
  return {
    label: shown(`${system.title} ${actualPort ? now.replace(/:\d+(?=$|[,/ ])/, `:${actualPort}`) : now}`),
    description: [...moved, ...project, [...files].join(", ")].join(" · "),
    iconPath: new ThemeIcon("blank"),
    tooltip: [candidateLabel(candidate), ...moved, ...project, ...new Set(sources.map(sourceLabel)), ...notes].join(
      "\n",
    ),
    command: sources[0] && buildOpenCommand(sources[0].file),
  };
}

/** VS Code opens the view with room for four rows, so new servers share one, and the check boxes stay in sight. */
function joinServerRows(servers: readonly OfferedServer[], profileName: string): TreeItem[] {
  const rows = servers.map(buildServerRow);
  if (!rows.length || servers.some(({ replaces }) => replaces)) return rows;
  return [
    {
      label: profileName,
      description: rows.map(({ label }) => label).join(", "),
      iconPath: new ThemeIcon("check"),
      tooltip: rows.map(({ tooltip }) => tooltip).join("\n\n"),
      command: rows[0]?.command,
    },
  ];
}

function buildEnvironmentRow({ key, name, candidates }: ProjectEnvironment, isChecked: boolean): TreeItem {
  const files = candidates.flatMap(({ sources }) => sources.filter(({ environment }) => environment === name));
  const lines = candidates.flatMap((one) => [
    candidateLabel(one),
    ...[...localUses(one), ...remarks(one)].map((line) => shown(localize(line))),
  ]);
  const labels = new Set(files.map(({ file }) => sourceLabel({ file })));
  return {
    id: key,
    label: name,
    description: `${[...labels].join(", ")} · ${candidates.map(candidateLabel).join(", ")}`,
    checkboxState: isChecked ? TreeItemCheckboxState.Checked : TreeItemCheckboxState.Unchecked,
    tooltip: [l10n.t("If checked, it gets a read-only profile for this project only."), ...lines].join("\n"),
    command: files[0] && buildOpenCommand(files[0].file),
  };
}

function buildUnpublishedRows(unpublished: UnpublishedService): TreeItem[] {
  const source = sourceLabel({ file: unpublished.file, section: unpublished.service });
  const { line } = unpublished;
  return [
    {
      label: l10n.t("{0} has no fixed port", getTitle(unpublished)),
      description: source,
      tooltip: source,
      iconPath: new ThemeIcon("info"),
      command: buildOpenCommand(unpublished.file),
    },
    {
      label: l10n.t("Add {0} to “ports”", line),
      iconPath: new ThemeIcon("copy"),
      tooltip: l10n.t("Click to copy {0}. Add it to the “ports” of {1}, and start the service again.", line, source),
      command: { command: `${SECTION}.copyPortsLine`, title: line, arguments: [line] },
    },
  ];
}

const getTitle = ({ system }: UnpublishedService): string => findSystem(system)?.title ?? system;

const buildOpenCommand = (file: string): Command => ({
  command: "vscode.open",
  title: l10n.t("Open File"),
  arguments: [Uri.file(file)],
});
