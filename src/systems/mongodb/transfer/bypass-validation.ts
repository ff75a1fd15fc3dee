import { shown } from "../../../core/bytes";
import { documentsIn, textIn, valueAt } from "../bson/elements";
import { ADMIN } from "../client/queries";
import type { MongodbEditContext } from "../edits/changes";
import type { Destination } from "./destination";

/** Lets the writes skip validators where the user may. A validator can be newer than saved documents, or have let old ones stay. */
export async function bypassValidation(
  { queries, signal }: MongodbEditContext,
  destinations: readonly Destination[],
): Promise<void> {
  const validating = destinations.filter(({ validates }) => validates);
  if (!validating.length) return;
  const status = await queries.askOptional(ADMIN, { connectionStatus: 1, showPrivileges: true }, signal);
  for (const destination of validating) destination.bypassesValidation = mayBypassValidation(status, destination);
}

function mayBypassValidation(status: Buffer | undefined, { name }: Destination): boolean {
  if (!status) return false;
  if (documentsIn(valueAt(status, "authInfo", "authenticatedUsers")).length === 0) return true;
  return documentsIn(valueAt(status, "authInfo", "authenticatedUserPrivileges")).some((privilege) => {
    const covers = (field: "db" | "collection") => {
      const value = valueAt(privilege, "resource", field);
      return value !== undefined && ["", shown(name[field])].includes(textIn(value));
    };
    const isCovered = valueAt(privilege, "resource", "anyResource") || (covers("db") && covers("collection"));
    return isCovered && valueAt(privilege, "actions")?.bytes.includes("bypassDocumentValidation\0");
  });
}
