import { type ExtensionContext, env, UIKind, window, workspace } from "vscode";
import type { ClusterObserverApi } from "./api";
import type { Address } from "./core/address";
import { connectionAddress } from "./core/address";
import type { Answers, Edit } from "./core/contract/edit";
import { setUserZone } from "./core/input/shown-zones";
import { noteUnexpected } from "./core/unexpected-errors";
import { systems } from "./systems/index";
import { AgentAccess } from "./vscode/agents/agent-access";
import { registerBaselines } from "./vscode/baselines/baseline-loader";
import { register } from "./vscode/command-kit/command";
import { goToCommands, show } from "./vscode/command-kit/go-to";
import { compareCommands } from "./vscode/commands/compare-commands";
import { decodeCommands } from "./vscode/commands/decode-commands";
import { documentCommands } from "./vscode/commands/document-commands";
import { editCommands, FileDrop } from "./vscode/commands/edit-commands";
import { registerFocusCommands } from "./vscode/commands/focus-commands";
import { followLink } from "./vscode/commands/follow-link";
import { keyCommands } from "./vscode/commands/key-commands";
import { openManual } from "./vscode/commands/open-manual";
import { profileCommands } from "./vscode/commands/profile-commands";
import { troubleCommands } from "./vscode/commands/show-trouble";
import { undoCommands } from "./vscode/commands/undo-commands";
import { filterCommands, rowCommands, setProfileContexts } from "./vscode/commands/view-commands";
import { registerConsole } from "./vscode/console/console-loader";
import { DataEditor } from "./vscode/data/data-editor";
import { DraftLoader } from "./vscode/drafts/draft-loader";
import { EditRunner } from "./vscode/edits/edit-runner";
import { PlanQuestions } from "./vscode/edits/plan-questions";
import { Reports } from "./vscode/edits/reports";
import { RunningEdits } from "./vscode/edits/running-edits";
import { SkippedQuestions } from "./vscode/edits/skipped-questions";
import { UndoCopies } from "./vscode/edits/undo-copies";
import { createExports } from "./vscode/extension-api";
import { favoriteCommands, openFavorite } from "./vscode/favorites/favorite-commands";
import { Favorites } from "./vscode/favorites/favorites";
import { codeLinkCommands, registerNameHover } from "./vscode/links/code-links";
import { linkCommands, registerLinks } from "./vscode/links/links";
import type { Link } from "./vscode/links/parse-link";
import { ClusterUriHandler } from "./vscode/links/uri-handler";
import { FeatureLoader } from "./vscode/panels/feature-loader";
import type { FeatureHost } from "./vscode/panels/frame/context";
import { registerDocuments } from "./vscode/register-documents";
import { announceNewClusters } from "./vscode/replaced-notices";
import { ChangesLoader } from "./vscode/runs/changes-loader";
import { registerRuns } from "./vscode/runs/runs";
import { schemaCommands } from "./vscode/schemas/schema-loader";
import { SentView } from "./vscode/sent-view";
import { createServices } from "./vscode/services";
import { LIVE_TREES, SECTION } from "./vscode/settings";
import { OfferLoader } from "./vscode/setup/project/offer-loader";
import { transferCommands } from "./vscode/transfer/transfer-commands";
import { registerBadges } from "./vscode/tree/badge-decorations";
import { addressOfRow, type Row } from "./vscode/tree/rows";
import { Sidebar } from "./vscode/tree/sidebar";
import { watchUncaughtErrors } from "./vscode/uncaught-errors";

let closeSessions: () => Promise<void> = async () => {};

export function activate(context: ExtensionContext): ClusterObserverApi {
  // Only a page can tell the zone of a window on another machine.
  if (env.remoteName !== undefined || env.uiKind === UIKind.Web) setUserZone(undefined);
  context.subscriptions.push(watchUncaughtErrors());
  try {
    return start(context);
  } catch (error) {
    noteUnexpected(error);
    void import("./vscode/commands/report-problem").then(({ offerStartReport }) => offerStartReport(error, context));
    throw error;
  }
}

function start(context: ExtensionContext): ClusterObserverApi {
  const services = createServices(context);
  const { log, consent, observer, profiles, documents, schemas } = services;
  closeSessions = () => observer.dispose();

  const reveal = async (address: Address) => {
    await sidebar.reveal(address, new AbortController().signal);
  };
  const showAddress = async (address: Address) => {
    await show(sidebar, address);
  };
  const reports = new Reports();
  const runningEdits = new RunningEdits(context.workspaceState, log);
  const undoCopies = new UndoCopies(context, services);
  const skippedQuestions = new SkippedQuestions(context.workspaceState);
  const editor = new EditRunner(
    services,
    reports,
    runningEdits,
    undoCopies,
    new PlanQuestions(services, reports, skippedQuestions),
    () => sidebar,
    (...draft) => drafts.open(...draft),
    {
      showPeek: async (queue): Promise<void> => (await features.load()).queues.showMessages(queue),
      showRecord: async (record): Promise<void> => (await features.load()).search.showRecord(record),
    },
  );
  const drafts: DraftLoader = new DraftLoader(context, services, editor);
  const host: FeatureHost = { extension: context, services, reports, reveal, editor };
  const features: FeatureLoader = new FeatureLoader(host);
  const changes = new ChangesLoader(host, reports, (places) => sidebar.tree.update(places));
  const openAddress = async (address: Address) => {
    const row = await show(sidebar, address);
    const opens = row.type === "node" && row.node.opens;
    if (opens === "search" || opens === "keys") (await features.load()).search.open(address);
  };
  const dropped = (edit: Edit, row: Row, answers: Answers) => editor.run(edit, [addressOfRow(row)], answers);
  const favorites = new Favorites(context.globalState);
  const drop = new FileDrop(dropped, log);
  const sidebar: Sidebar = new Sidebar(services, { features, favorites, state: context.workspaceState, drop });
  const favoriteHost = { extension: context, services, favorites, features, sidebar };
  const openLink = (link: Link) => followLink(favoriteHost, link);
  const offer = new OfferLoader(services, sidebar.view);
  const sent = new SentView(observer);
  context.subscriptions.push(
    log,
    documents,
    schemas,
    sent,
    reports,
    runningEdits,
    ...undoCopies.start(),
    ...drafts.start(),
    sidebar,
    registerBadges(services.badges),
    ...features.start(),
    ...changes.start(),
    ...registerRuns({ extension: context, services, changes }),
    ...registerFocusCommands(sidebar, services),
    new AgentAccess(context, services),
    announceNewClusters(observer),
    offer,
    favorites,
    ...registerDocuments(services, editor, reports),
    ...registerLinks(),
    ...registerConsole(context, services, editor),
    registerBaselines(services),
    registerNameHover(services),
    window.registerUriHandler(new ClusterUriHandler(services, openLink)),
    new DataEditor(services, context.extensionUri).register(),
    ...register(services, {
      ...profileCommands(sidebar, services, sent, offer),
      copyMcpConfiguration: async () => (await import("./vscode/agents/copy-configuration")).copyConfiguration(context),
      reportProblem: async () => (await import("./vscode/commands/report-problem")).reportProblem(services, reports),
      openManual: () => openManual(context.extensionUri),
      ...rowCommands(sidebar, services),
      ...troubleCommands(services, features),
      ...documentCommands(sidebar, services, reports),
      ...compareCommands(services, features),
      ...decodeCommands(services),
      ...favoriteCommands(favoriteHost),
      goToAddress: async () =>
        (await import("./vscode/commands/go-to-picker")).goToAnything({
          services,
          state: context.workspaceState,
          listFavorites: () => favorites.all,
          openFavorite: (favorite) => openFavorite(favoriteHost, favorite),
          openLink,
        }),
      moreCommands: async () => (await import("./vscode/commands/more-commands")).showMoreCommands(context, services),
      ...goToCommands(sidebar, services, context.workspaceState),
      ...linkCommands(services, showAddress),
      ...codeLinkCommands(services, openAddress),
      ...editCommands(sidebar, services, editor),
      ...undoCommands(host, undoCopies, changes),
      ...transferCommands(sidebar, { services, editor }),
      ...schemaCommands({ services, editor, reports }),
      ...keyCommands(sidebar, editor),
      ...drafts.commands(),
      askBeforeSending: () => skippedQuestions.clear(),
      ...Object.assign({}, ...systems.map((system) => filterCommands(sidebar, system))),
    }),
    { dispose: profiles.onDidChangeRules(() => documents.refreshAll()) },
    schemas.onDidChange(() => {
      documents.refreshAll();
      sidebar.tree.reload();
    }),
    {
      dispose: consent.onDidAllow(() => {
        // The others would ask once more for what was just refused.
        const allowed = observer.connections().filter((one) => one.foreign && consent.isAllowed(one));
        sidebar.tree.reloadAt(allowed.map(connectionAddress));
      }),
    },
    workspace.onDidChangeConfiguration((event) => {
      if (event.affectsConfiguration(`${SECTION}.${LIVE_TREES}`)) sidebar.tree.reportExpanded();
      for (const { id } of systems) if (event.affectsConfiguration(`${SECTION}.${id}`)) sidebar.tree.reloadSystem(id);
    }),
  );
  const setContexts = () => setProfileContexts(services);
  context.subscriptions.push({ dispose: profiles.onDidChange(setContexts) });
  setContexts();
  runningEdits.reportUnfinished(showAddress);
  return createExports(observer);
}

export async function deactivate(): Promise<void> {
  await closeSessions();
}
