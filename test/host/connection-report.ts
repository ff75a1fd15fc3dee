import { setTimeout as sleep } from "node:timers/promises";
import { commands, env } from "vscode";
import type { Values } from "../../src/core/contract/system";
import { eventually } from "../support/eventually";

/**
 * Runs Test Connection and returns what "Copy Report" copies. If the list changes between two key presses, another entry
 * is picked; the test then runs again with a longer delay.
 * @param below the number of entries after "Copy Report": 1 after a failure
 */
export async function connectionReport(system: string, values: Values, below = 0): Promise<string> {
  const profile = { id: "p", name: "P", access: "observe" };
  const row = { type: "connection", connection: { profile, name: system, system, values } };
  await env.clipboard.writeText("");
  let delay = 0;
  await eventually("the report", async () => {
    delay += 200;
    await pickFromEnd(row, delay, below);
    return (await env.clipboard.readText()) !== "";
  });
  return env.clipboard.readText();
}

async function pickFromEnd(row: object, delay: number, below: number): Promise<void> {
  let ended = false;
  const test = commands.executeCommand("clusterObserver.testConnection", row).then(() => {
    ended = true;
  });
  await sleep(delay);
  await eventually("the end of the test", async () => {
    await commands.executeCommand("quickInput.last");
    for (let step = 0; step < below; step++) await commands.executeCommand("quickInput.previous");
    await commands.executeCommand("workbench.action.acceptSelectedQuickOpenItem");
    return ended;
  });
  await test;
}
