// The actions for the checked rows of a search, and for all of its matches.
import { shownPath } from "../../../core/address";
import type { Edit, EditSource } from "../../../core/contract/edit";
import type { MatchLabels } from "../../../core/contract/match-edits";
import type { SearchHit } from "../../../core/contract/search";
import { count, text } from "../../../core/text";
import type { Observer } from "../../../observer/observer";
import { findSystem, labelPath } from "../../../systems/index";
import { fill } from "../../../webview/shared/text";
import type { FrameParts } from "../kind";
import type { TableWriter } from "../table-writer";
import { editMatches } from "./edit-matches";
import type { PlacesSnapshot } from "./panel-search";
import { hasMoreHits } from "./search-view";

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
  return {
    allActions,
    selection: actions.map(({ id, one, several }) => ({ id, label: write.say(several), labelForOne: write.say(one) })),
    toolbar: (hasButtons ? onAll : []).map(({ id, one, several, all, hits: { length } }) => ({
      id,
      label: isCounted ? fill(write.say(length === 1 ? one : several), write.say(count(length))) : write.say(all),
      title: write.say(text("Searches the whole range again, without a limit.")),
    })),
  };
}

/** Plans the edit of an action, and searches again after it was applied. @param checked absent: all matches */
export function openMatchEdits(
  observer: Observer,
  snapshot: PlacesSnapshot,
  { edit, hits }: MatchAction,
  checked?: readonly SearchHit[],
): EditSource | undefined {
  const place = snapshot.places[0]?.address;
  if (!place || !edit?.onMatches || !snapshot.selectMatches) return undefined;
  const { search, allowTrace } = snapshot.selectMatches(place);
  const where = shownPath(labelPath(observer.connection(place), place.path).filter(Boolean)) || place.connection;
  const wanted = describeSearch(snapshot);
  const withoutCondition = checked ? text("In {0}.", where) : text("There is no condition: this is all of {0}.", where);
  return editMatches(observer, {
    place,
    test: search && { filter: search.filter, readsValues: snapshot.readsValues !== false },
    isKeyTable: snapshot.isKeyTable,
    allowTrace,
    accepts: edit.onMatches.accepts,
    rows: (checked ?? hits).map(({ address }) => address),
    takesAll: !checked,
    summary: wanted ? text("Found in {0} by: {1}", where, wanted) : withoutCondition,
    // A table's page reads again after every edit.
    readAgain: snapshot.isTable ? undefined : snapshot.searchAgain,
  });
}

function describeSearch({ wanted }: PlacesSnapshot): string {
  const { statement, text: words, key, conditions = [], count: counted } = wanted ?? {};
  const group = counted?.group && `${counted.by.join(", ")} = ${counted.group.label}`;
  return [statement, words, key && `key = ${key}`, ...conditions, group].filter(Boolean).join(", ");
}
