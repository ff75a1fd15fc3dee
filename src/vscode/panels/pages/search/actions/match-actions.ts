// The actions for the checked rows of a search, and for all of its matches.
import { shownPath } from "../../../../../core/address";
import type { Edit } from "../../../../../core/contract/edit";
import type { MatchLabels } from "../../../../../core/contract/match-edits";
import type { SearchHit } from "../../../../../core/contract/search";
import { count, joinSentences, text } from "../../../../../core/text";
import { compileFilter } from "../../../../../features/search/filter";
import type { NameTest } from "../../../../../features/search/name-pattern";
import type { Observer } from "../../../../../observer/observer";
import { findSystem, labelPath } from "../../../../../systems/index";
import { matchName } from "../../../../../systems/kit/search/items";
import { fill } from "../../../../../webview/shared/text";
import type { FrameParts } from "../../../frame/kind";
import type { TableWriter } from "../../../frame/table-writer";
import type { PlacesSnapshot } from "../reading/snapshot";
import { hasMoreHits } from "../rows/search-view";
import { editMatches, isByValue, type MatchEdits } from "./edit-matches";

export interface MatchAction extends MatchLabels {
  readonly id: string;
  /** Absent for Send Again, which writes to a connection of the user's choice. */
  readonly edit?: Edit;
  /** The listed matches that it applies to. */
  readonly hits: readonly SearchHit[];
}

const SEND = {
  id: "send",
  one: text("Send 1 Record Again…"),
  several: text("Send {0} Records Again…"),
  all: text("Send All Again…"),
};

/** The action for all matches has an ID of its own, so that an empty selection can never mean all. */
export const toIdForAll = ({ id }: MatchAction): string => `${id}All`;

export function listMatchActions(observer: Observer, snapshot: PlacesSnapshot | undefined): readonly MatchAction[] {
  const [place, other] = snapshot?.places ?? [];
  if (!place || !snapshot?.selectMatches) return [];
  const records = snapshot.hits.filter(({ item }) => item.facts.has("offset"));
  if (records.length)
    return observer.connections().some(({ profile }) => profile.access === "edit") ? [{ ...SEND, hits: records }] : [];
  const connection = observer.connection(place.address);
  const isStored = snapshot.unit && !place.table?.isComputed && !place.table?.isReadOnly;
  if (other || !isStored || connection?.profile.access !== "edit") return [];
  return (findSystem(connection.system)?.edits ?? []).flatMap((edit) => {
    const { id, onMatches } = edit;
    const hits = onMatches ? snapshot.hits.filter(({ address }) => onMatches.accepts(address)) : [];
    return onMatches && hits.length ? { ...onMatches, id, edit, hits } : [];
  });
}

/** Tells whether a key has the searched text in its name. Undefined unless keys were searched for a text. */
export function compileNameMatch({ unit, wanted }: PlacesSnapshot): NameTest | undefined {
  if (unit !== "keys" || !wanted?.text) return undefined;
  const filter = compileFilter({ text: wanted.text, matchCase: wanted.matchCase });
  return (name) => matchName(filter, name) !== undefined;
}

/** The menu always has the actions for all matches. They are also buttons once the user has searched for something. */
export function buildMatchButtons(
  write: TableWriter,
  observer: Observer,
  snapshot: PlacesSnapshot | undefined,
): Pick<FrameParts, "selection" | "toolbar" | "allActions"> {
  const actions = listMatchActions(observer, snapshot);
  if (!snapshot || !actions.length) return {};
  const onAll = actions.flatMap((action) => (action.all ? { ...action, all: action.all, id: toIdForAll(action) } : []));
  const allActions = onAll.map(({ id, all }) => ({ id, label: write.say(all) }));
  if (!snapshot.unit) return { allActions };
  // Records of aborted and open transactions are listed, but not sent.
  const isCounted = !hasMoreHits(snapshot) && !snapshot.wanted?.live && !snapshot.hits.some(({ outcome }) => outcome);
  const hasButtons = snapshot.places.length === 1 && describeSearch(snapshot) !== "";
  const matchesName = compileNameMatch(snapshot);
  const again = text("Searches the whole range again, without a limit.");
  const byName = text("Takes the keys that have the text in their name, and asks about the others.");
  return {
    allActions,
    selection: actions.map(({ id, one, several }) => ({ id, label: write.say(several), labelForOne: write.say(one) })),
    toolbar: (hasButtons ? onAll : []).map(({ id, one, several, all, hits }) => {
      const taken = isCounted ? hits.filter(({ address }) => !isByValue(address, matchesName)).length : 0;
      return {
        id,
        label: taken ? fill(write.say(taken === 1 ? one : several), write.say(count(taken))) : write.say(all),
        title: write.say(matchesName ? joinSentences(byName, again) : again),
      };
    }),
  };
}

/** Plans the edit of an action, and searches again after it was applied. @param checked absent: all matches */
export function openMatchEdits(
  observer: Observer,
  snapshot: PlacesSnapshot,
  { edit, hits }: MatchAction,
  checked?: readonly SearchHit[],
): MatchEdits | undefined {
  const place = snapshot.places[0]?.address;
  if (!place || !edit?.onMatches || !snapshot.selectMatches) return undefined;
  const { search, allowTrace } = snapshot.selectMatches(place);
  const where = shownPath(labelPath(observer.connection(place), place.path).filter(Boolean)) || place.connection;
  const wanted = describeSearch(snapshot);
  const withoutCondition = checked ? text("In {0}.", where) : text("There is no condition: this is all of {0}.", where);
  return editMatches(observer, {
    place,
    test: search && { filter: search.filter, readsValues: snapshot.readsValues !== false, statement: search.statement },
    keyTable: snapshot.reading?.request?.keyTable,
    keys: search?.keys,
    matchesName: compileNameMatch(snapshot),
    allowTrace,
    accepts: edit.onMatches.accepts,
    rows: (checked ?? hits).map(({ address }) => address),
    takesAll: !checked,
    summary: wanted ? text("Found in {0} by: {1}", where, wanted) : withoutCondition,
    readAgain: snapshot.reading?.followsEdits ? undefined : snapshot.searchAgain,
  });
}

function describeSearch({ wanted }: PlacesSnapshot): string {
  const { statement, pattern, text: words, key, conditions = [], count: counted } = wanted ?? {};
  const group = counted?.group && `${counted.by.join(", ")} = ${counted.group.label}`;
  return [statement, pattern, words, key && `key = ${key}`, ...conditions, group].filter(Boolean).join(", ");
}
