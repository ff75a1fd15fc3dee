import { text, verbatim } from "../../../../core/text";
import { describeContrast } from "../../cell-types";
import type { Change, MarkedItem } from "../../change";
import { isKey } from "../../names";
import { MIN_NAMED_SIBLINGS } from "../named-siblings";
import type { Fault } from "./siblings";

/** Stricter than a pattern, since `user:ann@shop.example` may be an index beside the hash `user:7`. */
const toOutline = ({ name }: Pick<Change, "name">): string => name.path.replace(/\d+/g, "0");

/** Finds keys of another Redis type than all their older siblings. Their readers get WRONGTYPE. */
export function findChangedItemType(changes: readonly Change[], older: readonly MarkedItem[]): Fault | undefined {
  const usual = older[0]?.state?.type;
  if (!usual || !older.every(({ name, state }) => state?.type === usual && isKey(name))) return undefined;
  const outlines = new Set(older.length >= MIN_NAMED_SIBLINGS ? older.map(toOutline) : []);
  const odd = changes.filter(
    (change) => change.after?.type !== usual && (change.before?.type === usual || outlines.has(toOutline(change))),
  );
  const found = odd[0]?.after?.type;
  if (!found) return undefined;
  const reason = odd.every(({ before }) => before)
    ? text("{0}, but was {1}", found, usual)
    : describeContrast(verbatim(found), verbatim(usual), older.length);
  return {
    rule: "changed-shape",
    symptom: { kind: "itemType", paths: [], odd: found, usual },
    changes: odd.filter(({ after }) => after?.type === found),
    describe: (items) => text("The type of {0} is {1}.", items, reason),
  };
}
