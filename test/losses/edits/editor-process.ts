// A process that performs one call, so that it can be killed. Before it writes, it waits for its parent's confirmation.
import { once } from "node:events";
import { NEVER } from "../../support/session";
import { type Call, perform } from "./editor";

async function confirm(): Promise<void> {
  process.send?.("planned");
  await once(process, "message");
}

process.once("disconnect", () => process.exit());
process.once("message", async (call: Call) => process.send?.(await perform(call, confirm, NEVER)));
