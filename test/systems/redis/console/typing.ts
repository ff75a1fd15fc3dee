import assert from "node:assert/strict";
import type { ConsoleResponse } from "../../../../src/core/contract/console";
import type { Session } from "../../../../src/core/contract/system";
import { NEVER, say } from "../../../support/session";
import { ROOT } from "../opened";

export function run(session: Session, line: string, at = ROOT) {
  assert.ok(session.console);
  return session.console.run(at, line, NEVER);
}

export async function respond(...request: Parameters<typeof run>): Promise<ConsoleResponse> {
  const result = await run(...request);
  assert.ok(result.kind === "response", `${request[1]}: ${"why" in result ? say(result.why) : result.kind}`);
  return result;
}

export const readJson = async (...request: Parameters<typeof run>) => JSON.parse((await respond(...request)).json);

/** @param script commands with "; " between them */
export function plan(session: Session, script: string, at = ROOT) {
  assert.ok(session.console);
  return session.console.plan(
    at,
    script.split("; ").map((text, index) => ({ number: index + 5, text })),
    NEVER,
  );
}
