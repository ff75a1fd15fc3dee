// Analyzes database 0 as the panel does, and prints the numbers of keys and patterns.
import { child, root } from "../../../src/core/address";
import { UsageTask } from "../../../src/features/usage/usage-task";
import { openSession } from "../../../src/systems/redis/session";
import { sessionContext } from "../../support/session";

const NEVER = new AbortController().signal;

async function main(url = ""): Promise<object> {
  const connection = {
    profile: { id: "bench", name: "bench", access: "observe" },
    name: "redis",
    system: "redis",
    values: { url },
  } as const;
  const session = await openSession(connection, sessionContext(connection.values, { timeout: 60_000 }), NEVER);
  const { usage } = session;
  if (!usage) throw new Error("The session has no key analysis.");
  const task = new UsageTask((...request) => usage.measure(...request), child(root("bench", "redis"), "0"));
  await task.run(NEVER, () => {});
  await session.close();
  const table = task.takeSnapshot()?.table;
  return { keys: table?.total.count, patterns: table?.patterns.size, peakMb: process.resourceUsage().maxRSS / 1024 };
}

main(process.argv[2]).then(
  (result) => console.log(JSON.stringify(result)),
  (error: unknown) => {
    console.error(error);
    process.exitCode = 1;
  },
);
