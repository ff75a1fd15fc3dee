import type { Address } from "../../core/address";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { shortenPath, toLocalPath } from "./addresses";
import { findNode } from "./session";

const FILE_OPERATIONS: ReadonlySet<string> = new Set([
  "list",
  "read",
  "decode",
  "describe",
  "count",
  "fields",
  "compare",
]);

/** Rejects a call that cannot work on a local file. Later failures would name its internal address instead of its path. */
export async function checkLocalCall(operation: string, address: Address): Promise<void> {
  // A search looks for its file itself, since it may wait for it.
  if (operation === "search") return;
  if (FILE_OPERATIONS.has(operation)) return void (await findNode(address));
  throw new Failure({
    code: "invalid",
    what: text("“{0}” is not the address of a server.", shortenPath(toLocalPath(address))),
    fix: text("An address looks like {0}.", "redis://localhost:6379"),
  });
}
