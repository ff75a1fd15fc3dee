import { hash } from "node:crypto";
import { DigestMap } from "../../kit/transfer/digest-map";
import { valueAt } from "../bson/elements";
import { identifyKey } from "../documents/id";

/**
 * Remembers the results of a query that have been listed, so that another run of it adds only the others. It assumes
 * nothing about their order. Results without a unique `_id` are known by their content, and equal ones are counted.
 */
export class ListedResults {
  count = 0;
  /** The number of listed results that the current run has not returned so far. */
  missing = 0;
  /** True: a run has returned a new result before a listed one. */
  isReordered = false;
  private readonly listed = new DigestMap();
  /** How often the current run has returned each result. Absent in the first run, where `listed` tells. */
  private repeated: DigestMap | undefined;
  private hasAdded = false;

  constructor(private readonly hasUniqueIds: boolean) {}

  beginRun(): void {
    this.missing = this.count;
    this.hasAdded = false;
    this.repeated = this.count ? new DigestMap() : undefined;
  }

  /** Takes the next result of the run. Returns false if it has been listed. */
  add(document: Buffer): boolean {
    const id = this.hasUniqueIds ? valueAt(document, "_id") : undefined;
    const key = id ? identifyKey(id) : hash("sha256", document, "binary");
    const listed = this.listed.get(key) ?? 0;
    const returned = (this.repeated ? (this.repeated.get(key) ?? 0) : listed) + 1;
    // An index scan meets a document again if an update has moved it ahead.
    if (id && returned > 1) return false;
    this.repeated?.set(key, returned);
    if (returned <= listed) {
      this.missing--;
      this.isReordered ||= this.hasAdded;
      return false;
    }
    this.listed.set(key, returned);
    this.count++;
    this.hasAdded = true;
    return true;
  }
}
