import { type Address, child } from "../../core/address";
import type { SearchSource } from "../../core/contract/search";
import type { Node } from "../../core/contract/system";
import { addCoverage, coverageOf, gap } from "../../core/coverage";
import { type Text, text } from "../../core/text";
import { layoutWarning } from "../../decoders/tables/directory/conventions";
import type { FileEntry } from "../../decoders/tables/directory/files";
import {
  type Folders,
  formatAt,
  isIcebergMetadata,
  type LakeFormat,
  tableAbove,
} from "../../decoders/tables/lake/table-root";
import type { SearchedSession } from "../kit/search/reading";
import { WalkSearch } from "../kit/search/walk-search";
import { joinPath } from "./client/path";
import { requireTarget } from "./tree/target";

/** entries of a folder per request */
const PAGE = 1_000;

/** Searches files as they are stored, and warns where they belong to a table whose current rows may differ. */
export function searchFiles(session: SearchedSession): SearchSource {
  /**
   * The start addresses of searches. Only their ancestors are probed for a table: a search lists every table root below
   * its start anyway.
   */
  const starts = new WeakSet<Address>();
  const walk = new WalkSearch({
    ...session,
    async children(parent, request, signal) {
      const page = await session.children(parent, request, signal);
      const folders = createFolders(session, parent);
      const path = joinPath(requireTarget(parent));
      const entries = page.nodes.filter(({ expandable }) => expandable).map(toFileEntry);
      let format = await formatAt(folders, path, entries, signal);
      if (starts.has(parent) && !request.cursor) format ??= (await tableAbove(folders, path, signal))?.format;
      const why = format ? searchedAsStored(format) : layoutWarning(entries.map(({ name }) => name));
      return why ? { ...page, coverage: addCoverage(page.coverage, coverageOf(0, gap(why))) } : page;
    },
  });
  return {
    search(address, request, signal) {
      starts.add(address);
      return walk.search(address, request, signal);
    },
  };
}

function searchedAsStored({ name }: LakeFormat): Text {
  const what = text(
    "Files of {0} tables are searched as stored: matches may be deleted or outdated rows, and renamed columns may be missed.",
    name,
  );
  return name === "Hudi" ? what : text("{0} {1}", what, text("To search the current snapshot, use “Open as Table”."));
}

const toFileEntry = ({ address, expandable, size = 0 }: Node): FileEntry => ({
  name: requireTarget(address).at(-1) ?? "",
  isDirectory: expandable === true,
  size,
});

function createFolders(session: SearchedSession, within: Address): Folders {
  const at = (path: string) => child({ ...within, path: [] }, ...path.split("/").filter(Boolean));
  return {
    // Callers only check a folder for Iceberg's metadata, so the first page that has any is enough.
    async list(path, signal) {
      for (let cursor: string | undefined; ; ) {
        const { nodes, next } = await session.children(at(path), { cursor, limit: PAGE, brief: true }, signal);
        const entries = nodes.map(toFileEntry);
        if (!next || entries.some(isIcebergMetadata)) return entries;
        cursor = next;
      }
    },
    isDirectory: async (path, signal) => (await session.find(at(path), signal))?.expandable === true,
  };
}
