import type { Address } from "../../../../../core/address";
import { chosenBy } from "../../../../../core/collections/group-by";
import { hitId } from "../../../../../features/search/kept-hits";
import { exportedHits } from "../../../../../observer/exports/hit-export";
import type { Sessions } from "../../../../../observer/sessions";
import type { SearchControls } from "../../../../../webview/panel/protocol/search";
import { exportGroups } from "../../../../count/groups-view";
import { findSearchOffer, findUnit, isTransient } from "../../../frame/place-offer";
import { TableWriter } from "../../../frame/table-writer";
import { actOnMatches, HIT_ACTIONS } from "../actions/hit-actions";
import { buildMatchButtons } from "../actions/match-actions";
import { isTransfer, offerTransfer, transferMatches } from "../actions/transfer-matches";
import type { KindHost, SearchKind } from "../page/search-kind";
import { PanelSearch } from "../reading/panel-search";
import { canFollow } from "../reading/query-run";
import { buildFailureCells, buildFailureFacts, findLastSend } from "../rows/dead-letters";
import { hitDetails } from "../rows/hit-details";
import { searchFrame, searchTable } from "../rows/hit-rows";
import { findHit, listHitMatches, markHitRow, readHitCell } from "../rows/hit-values";
import { AS_FIELD, OPEN_PREFIX, SWITCH_PATTERN } from "../rows/pattern-hint";
import { buildSearchHeading, CHOOSE_PLACES } from "../rows/search-heading";
import { exportCoverage } from "../rows/search-view";

/** The search of any places, as in Find Everywhere. Its hits may be records, keys, files and messages at once. */
export function createPlainKind({ context, formatPath, askScope, followHint }: KindHost): SearchKind {
  const { observer, sentRecords } = context.services;
  return {
    createSearch: (...parts) => new PanelSearch(...parts),
    frame(reader, address, snapshot, choices) {
      const write = new TableWriter(reader);
      const mayEdit = observer.connections().some(({ profile }) => profile.access === "edit");
      const { allActions = [], ...buttons } = buildMatchButtons(write, observer, snapshot);
      return {
        ...searchFrame(reader, mayEdit, snapshot),
        ...buttons,
        heading: buildSearchHeading(write, observer, address, snapshot, choices?.search),
        search: chooseControls(observer, snapshot?.places.map((place) => place.address) ?? [address]),
        allActions: [...allActions, ...offerTransfer("copyTo", observer, snapshot)],
        exports: offerTransfer("exportItems", observer, snapshot),
      };
    },
    table(snapshot, view) {
      const write = new TableWriter(view.reader);
      return searchTable(snapshot, view, formatPath, (hit) =>
        buildFailureCells(hit, findLastSend(sentRecords, hit), write),
      );
    },
    details(snapshot, id, { reader }) {
      const hit = findHit(snapshot, id);
      if (!hit) return undefined;
      const details = hitDetails(hit, reader, formatPath, snapshot.wanted);
      const failure = buildFailureFacts(hit, findLastSend(sentRecords, hit), new TableWriter(reader));
      return { ...details, sections: [...failure, ...details.sections] };
    },
    readCell: readHitCell,
    markRow: markHitRow,
    listMatches: (snapshot, view) => listHitMatches(observer, snapshot, view, formatPath),
    exported: (snapshot, ids) => ({
      ...(snapshot.count
        ? exportGroups(snapshot.count, ids, exportCoverage(snapshot))
        : { ...exportedHits(chosenBy(ids, snapshot.hits, hitId)), coverage: exportCoverage(snapshot) }),
      fromReplica: snapshot.places.some(({ origin }) => origin?.isReplica),
    }),
    async act(action, id, address, snapshot) {
      if (action === CHOOSE_PLACES) return askScope(address);
      if ([OPEN_PREFIX, SWITCH_PATTERN, AS_FIELD].includes(action)) return followHint(action, id, address);
      if (!snapshot) return;
      if (!id) return actOnMatches(context, action, [], snapshot);
      const hit = findHit(snapshot, id);
      if (hit) await HIT_ACTIONS.get(action)?.(context, hit, snapshot);
    },
    async wrapItemEdit(run, _rows, { reading, searchAgain }) {
      if ((await run()) && !reading?.followsEdits) searchAgain?.();
    },
    actOnAll: (action, listed, snapshot, shown) =>
      isTransfer(action)
        ? transferMatches(context, action, snapshot, { listed, ...shown })
        : actOnMatches(context, action, listed, snapshot),
  };
}

function chooseControls(sessions: Sessions, places: readonly Address[]): SearchControls {
  const offerAt = (place: Address) => findSearchOffer(sessions, place);
  return {
    takesPatterns: findUnit(sessions, places) === "keys",
    withoutRange: !places.some((place) => offerAt(place)?.hasTimes || offerAt(place)?.hasEntries?.(place)),
    withoutLive: !places.some((place) => canFollow(sessions, place)),
    withoutCount: places.some((place) => isTransient(sessions, place)),
  };
}
