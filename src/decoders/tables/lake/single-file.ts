import { orUnknown } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Table } from "../../table";
import { isAcidFolder } from "./hive-acid";
import { explainPart } from "./table-log";
import { type Folders, isBesideData, tableAbove } from "./table-root";

/** The table that a data file belongs to, as the name of its format and its directory. */
export async function findOwner(files: Folders, path: string, signal: AbortSignal) {
  const folders = path.split("/").slice(0, -1);
  if (isAcidFolder(folders.at(-1) ?? "")) return { format: "Hive ACID", root: folders.slice(0, -1).join("/") };
  // The file itself may be readable although the folders above are not.
  const table = await tableAbove(files, path, signal).catch(orUnknown);
  // A file of the metadata has no rows of the table.
  if (!table || isBesideData(table, folders.join("/"))) return undefined;
  return { format: table.format.name, root: table.path };
}

/** Adds to a file that is opened alone that its rows are not the state of its table. */
export function markAsPart(file: Table, owner: Awaited<ReturnType<typeof findOwner>>): Table {
  if (!owner) return file;
  const remark = explainPart(owner.format, owner.root);
  const listOwn = file.listRemarks?.bind(file);
  return Object.assign(file, {
    listRemarks: () => [{ text: remark }, ...(listOwn?.() ?? [])],
    facts: [{ label: text("Note"), value: remark }, ...file.facts],
  });
}
