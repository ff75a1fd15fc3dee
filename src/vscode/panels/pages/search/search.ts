import { l10n, window, workspace } from "vscode";
import { type Address, formatAddress, parseAddress, shownPath } from "../../../../core/address";
import { chosenBy } from "../../../../core/collections/group-by";
import type { SearchHit } from "../../../../core/contract/search";
import { Failure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { search as feature } from "../../../../features/features";
import { parseExpression } from "../../../../features/search/expression";
import { hitId } from "../../../../features/search/kept-hits";
import { exportMatches } from "../../../../observer/exports/export-matches";
import { exportedHits } from "../../../../observer/exports/hit-export";
import type { LagService } from "../../../../observer/monitors/lag-service";
import type { Observer } from "../../../../observer/observer";
import { labelPath } from "../../../../systems/index";
import type { SearchChoices } from "../../../../webview/panel/protocol/search";
import { EVERYTHING } from "../../../../webview/panel/search/choices";
import { getMeaning, withMeaning } from "../../../../webview/panel/search/meaning";
import type { Target } from "../../../command-kit/command";
import { copyValueAt } from "../../../command-kit/copy-value";
import type { WantedText } from "../../../command-kit/find-everywhere";
import { exportGroups } from "../../../count/groups-view";
import { fileName } from "../../../deliver-rows";
import { localize } from "../../../localize";
import { copy, inform } from "../../../notifications";
import { saveAllowTrace } from "../../../profiles/save-allow-trace";
import { saveTable } from "../../../save-table";
import { SECTION, settings } from "../../../settings";
import { openRow, toUri } from "../../../uris";
import type { FeatureContext } from "../../frame/context";
import { addPanel } from "../../frame/feature";
import type { FrameParts, InitialChoices, PanelKind } from "../../frame/kind";
import { keptSearch } from "../../frame/messages";
import type { Panels } from "../../frame/panels";
import { findSearchOffer, findUnit, isOnlyPlace, isTransient } from "../../frame/place-offer";
import { TableWriter } from "../../frame/table-writer";
import { compare } from "./compare";
import { runFindEverywhere } from "./find-everywhere";
import { hitDetails } from "./hit-details";
import { getChosenFields } from "./hit-fields";
import { PUBLISH, searchFrame, searchTable } from "./hit-rows";
import { listHitMatches, markHitRow, readHitCell } from "./hit-values";
import { jobCommands } from "./job-commands";
import { buildMatchButtons, compileNameMatch, listMatchActions, openMatchEdits, toIdForAll } from "./match-actions";
import { openMatch } from "./open-match";
import { createPageHost } from "./page/page-host";
import { FIRST_TAB, type PageSnapshot } from "./page/page-search";
import { withPages } from "./page/with-pages";
import { PanelSearch, type PlacesSnapshot } from "./panel-search";
import { OPEN_PREFIX, SWITCH_PATTERN } from "./pattern-hint";
import { choosePlaces } from "./places";
import { confirmProfiler, findProfiler, withProfilers } from "./profiler";
import { runOnNameMatches } from "./run-match-edit";
import { buildSearchHeading, CHOOSE_PLACES } from "./search-heading";
import { exportCoverage } from "./search-view";
import { editAndResend, sendAgain, sendMatches } from "./send";
import { withTables } from "./table/with-tables";
import { isTransfer, offerTransfer, transferMatches } from "./transfer-matches";

/** Opens the Search panel at an address. @param wanted a text to look for; absent: everything, or what a group has not read */
export type OpenSearch = (address: Address, wanted?: string) => void;

/** The Search panel: for records of a topic, for keys, for files, and for all of them at once. */
export function activateSearch(context: FeatureContext, lag: LagService) {
  const { services } = context;
  const noConnection = text("No profile has a connection that can be searched yet.");
  const kind = searchPanel(context, (address, failure) => void notify(address, failure).catch(context.report), {
    askScope,
    followHint,
  });
  const pageHost = createPageHost(context, lag, (address, range) => show(address, { ...EVERYTHING, ...range }));
  const panels: Panels<PageSnapshot> = addPanel(context, feature, {
    kind: withPages(
      withTables(withProfilers(kind, context), {
        ...pageHost,
        exportAll: (snapshot) => exportAll(services.observer, snapshot),
      }),
      pageHost,
    ),
    noConnection,
    wanted: initialChoices,
    live: (address) => ({ ...FIRST_TAB, search: { ...keptConditions(address), live: true } }),
  });
  const open: OpenSearch = (address, wanted) => panels.show(address, initialChoices(address, wanted));

  function show(address: Address, search: SearchChoices): void {
    panels.show(address, { ...FIRST_TAB, search });
  }

  async function askScope(address: Address): Promise<void> {
    const search = panels.chosenAt(address)?.search ?? EVERYTHING;
    const own = address.connection ? [address] : [];
    const chosen = search.places.length ? search.places.flatMap((place) => parseAddress(place) ?? []) : own;
    const places = await choosePlaces(services, address.profile, chosen);
    if (places) show(address, { ...search, places: places.map(formatAddress) });
  }

  function followHint(action: string, row: string, address: Address): void {
    const prefix = action === OPEN_PREFIX ? parseAddress(row) : undefined;
    const search = panels.chosenAt(address)?.search;
    if (prefix) show(prefix, EVERYTHING);
    else if (search) show(address, withMeaning(search, search.isPattern ? "text" : "pattern"));
  }

  /** The conditions and columns of the open panel at an address, without its range and places. */
  function keptConditions(address: Address): SearchChoices {
    const search = panels.chosenAt(address)?.search ?? EVERYTHING;
    const { text, matchCase, conditions, key, fields } = search;
    return withMeaning({ ...EVERYTHING, text, matchCase, conditions, key, fields }, getMeaning(search));
  }

  function initialChoices(address: Address, wanted?: string): InitialChoices {
    const kept = keptConditions(address);
    if (wanted) return { ...FIRST_TAB, search: { ...EVERYTHING, text: wanted, fields: kept.fields } };
    if (findProfiler(services, address)) return { search: kept };
    const group = findSearchOffer(services.observer, address)?.groupAt?.(address);
    if (!group) return {};
    // Of a group, one looks for what it has not read yet.
    return { search: { ...kept, from: { kind: "group", group }, order: "oldest" } };
  }

  async function notify(address: Address, failure?: Failure): Promise<void> {
    const subject = panels.subject(address);
    const message = failure
      ? text("The live search of {0} has stopped. {1}", subject, failure.what)
      : text("New match in {0}.", subject);
    const button = l10n.t("Show");
    if ((await inform(localize(message), button)) === button) panels.show(address, FIRST_TAB);
  }

  const findEverywhere = (target?: Target | WantedText) => runFindEverywhere(services, target, show);
  context.addCommands({ [feature.showProfile]: findEverywhere, ...jobCommands(context, panels) });
  /** The search of the active panel, with a name to suggest for it. */
  function active() {
    const chosen = panels.active?.chosen;
    if (chosen?.panel === undefined) return undefined;
    const address = chosen.panel;
    const search = { ...(chosen.search ?? EVERYTHING), fields: getChosenFields(chosen) ?? [] };
    const place = shownPath(parseAddress(address)?.path.filter(Boolean).slice(-1) ?? []);
    const query = [search.text, search.key, ...search.conditions].filter(Boolean).join(", ");
    return { address, search, name: [place, query].filter(Boolean).join(": ") || l10n.t("Search") };
  }

  function restore(address: Address, stored: unknown): void {
    const search = keptSearch(stored);
    if (!search)
      throw new Failure({
        code: "invalid",
        what: text("This search was saved by another version, and cannot be read."),
      });
    show(address, findProfiler(services, address) ? { ...search, live: false } : search);
  }

  return { open, show, active, restore };
}

/** The actions that show another search. */
interface Navigation {
  askScope(address: Address): Promise<void>;
  followHint(action: string, row: string, address: Address): void;
}

function searchPanel(
  context: FeatureContext,
  notify: (address: Address, failure?: Failure) => void,
  { askScope, followHint }: Navigation,
): PanelKind<PlacesSnapshot> {
  const { services, reveal } = context;
  const mayEdit = () => services.observer.connections().some(({ profile }) => profile.access === "edit");
  const formatPath = (address: Address) => shownPath(labelPath(services.observer.connection(address), address.path));
  const find = ({ hits }: PlacesSnapshot, id: string) => hits.find((hit) => hitId(hit) === id);
  return {
    id: feature.id,
    title: text("Search"),
    titleAt,
    perAddress: true,
    frame(reader, address, snapshot, choices) {
      const { allActions = [], ...buttons } = buildMatchButtons(new TableWriter(reader), services.observer, snapshot);
      return {
        ...searchFrame(reader, mayEdit(), snapshot),
        ...buttons,
        heading: buildSearchHeading(new TableWriter(reader), services.observer, address, snapshot, choices?.search),
        ...controlsFor(snapshot?.places.map((place) => place.address) ?? [address]),
        allActions: [...allActions, ...offerTransfer("copyTo", services.observer, snapshot)],
        exports: offerTransfer("exportItems", services.observer, snapshot),
      };
    },
    subscribe: (address, options) =>
      new PanelSearch(services.observer, address, settings.hidden, {
        ...options,
        notify: (failure) => notify(address, failure),
        confirmProfiler: findProfiler(services, address) && (() => confirmProfiler(context, address)),
        saveAllowTrace: (place) => void saveAllowTrace(services.observer, place).catch(context.report),
      }),
    table: (snapshot, view) => searchTable(snapshot, view, formatPath),
    details: (snapshot, id, { reader }) => {
      const hit = find(snapshot, id);
      return hit && hitDetails(hit, reader, formatPath, snapshot.wanted);
    },
    readCell: readHitCell,
    markRow: markHitRow,
    listMatches: (snapshot, view) => listHitMatches(services.observer, snapshot, view, formatPath),
    exported: (snapshot, ids) => ({
      ...(snapshot.count
        ? exportGroups(snapshot.count, ids, exportCoverage(snapshot))
        : { ...exportedHits(chosenBy(ids, snapshot.hits, hitId)), coverage: exportCoverage(snapshot) }),
      fromReplica: snapshot.places.some(({ origin }) => origin?.isReplica),
    }),
    async act(action, id, address, snapshot) {
      if (action === CHOOSE_PLACES) return askScope(address);
      if (action === OPEN_PREFIX || action === SWITCH_PATTERN) return followHint(action, id, address);
      if (!id && snapshot) return actOnMatches(action, [], snapshot);
      const hit = snapshot && find(snapshot, id);
      if (!hit) return;
      if (action === "open") await open(hit, snapshot);
      else if (action === "copyAddress") await copy(toUri(hit.address).toString(), localize(text("Address copied")));
      else if (action === "copyValue") await copyValueAt(services, hit.address);
      else if (action === "compare") await compare(services.observer, hit, snapshot.hits);
      else if (action === "send") await sendAgain(context, { places: [hit.address] });
      else if (action === "resend") await editAndResend(context, hit);
      else if (action === PUBLISH.id && hit.channel) await context.editor.run(PUBLISH, [hit.channel]);
      else if (action === "hide") await hide();
    },
    actOnAll: (action, listed, snapshot, open) =>
      isTransfer(action)
        ? transferMatches(context, action, snapshot, { listed, open })
        : actOnMatches(action, listed, snapshot),
  };

  async function actOnMatches(pressed: string, rows: readonly string[], snapshot: PlacesSnapshot): Promise<void> {
    const { observer } = services;
    const action = listMatchActions(observer, snapshot).find(
      (one) => pressed === one.id || (one.all && pressed === toIdForAll(one)),
    );
    if (!action) return;
    const checked = pressed === action.id ? chosenBy(rows, action.hits, hitId) : undefined;
    if (!action.edit) return sendMatches(context, snapshot, checked);
    const [place] = snapshot.places;
    const source = openMatchEdits(observer, snapshot, action, checked);
    if (!place || !source) return;
    if (!checked && compileNameMatch(snapshot)) await runOnNameMatches(context, action.edit, place.address, source);
    else await context.editor.run(action.edit, [place.address], {}, source);
  }

  function offerAt(place: Address) {
    return findSearchOffer(services.observer, place);
  }

  function titleAt(address: Address, { search = EVERYTHING }: InitialChoices): Text | undefined {
    if (!address.connection) return text("Find Everywhere");
    return isOnlyPlace(address, search) ? offerAt(address)?.titleAt?.(address, search.live) : undefined;
  }

  function controlsFor(
    places: readonly Address[],
  ): Pick<FrameParts, "takesPatterns" | "withoutRange" | "withoutLive" | "withoutCount"> {
    return {
      takesPatterns: findUnit(services.observer, places) === "keys",
      withoutRange: !places.some((place) => offerAt(place)?.hasTimes || offerAt(place)?.hasEntries?.(place)),
      withoutLive: !places.some((place) => offerAt(place)?.follows?.(place)),
      withoutCount: places.some((place) => isTransient(services.observer, place)),
    };
  }

  async function open(hit: SearchHit, { wanted, isKeyTable }: PlacesSnapshot): Promise<void> {
    const { address } = hit;
    const { signal } = new AbortController();
    const node = await services.observer.find(address, signal);
    if (node && !node.readable) await reveal(address);
    else if (node && isKeyTable && !wanted?.text) await openRow(node, { preview: false });
    else if (hit.file?.row !== undefined) await services.wantedRows.show(toUri(address), hit.file.row);
    else await openMatch(services.documents, hit, wanted);
  }
}

/** Adds a rule to the settings, which the next search heeds. */
async function hide(): Promise<void> {
  const rules = settings.hidden();
  const rule = await window.showInputBox({
    title: l10n.t("Hide Similar Records"),
    prompt: l10n.t(
      "Records that match this expression are hidden in all searches. The rules are saved in your settings.",
    ),
    placeHolder: 'headers.synthetic = "true"',
    ignoreFocusOut: true,
  });
  if (!rule?.trim()) return;
  parseExpression(rule);
  await workspace.getConfiguration(SECTION).update("search.hide", [...rules, rule.trim()], true);
}

/** Saves all matches of a page as CSV, also those that are not loaded. */
async function exportAll(observer: Observer, { places: [place], selectMatches, sort }: PlacesSnapshot): Promise<void> {
  if (!place || !selectMatches) return;
  await saveTable(`${fileName(shownPath(place.address.path))}.csv`, (...output) =>
    exportMatches(observer, { ...selectMatches(place.address), sort }, ...output),
  );
}
