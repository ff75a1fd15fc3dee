import assert from "node:assert/strict";
import { once } from "node:events";
import type { Dial } from "../../src/core/contract/server";
import type { Session, System, Values } from "../../src/core/contract/system";
import { type Failure, isFailure } from "../../src/core/failure";
import { NEVER, type SessionOptions, sessionContext, using } from "./session";

/** Where a port leads for the extension. The servers still reach each other at their own ports, as inside Docker. */
export type PublishedPorts = Record<number, number | "silent">;

/** Uses a session that may edit. A change of `ports` applies to the next socket. */
export function withPublishedPorts<T>(
  system: System,
  values: Values,
  ports: PublishedPorts,
  use: (session: Session) => Promise<T>,
  options: SessionOptions = {},
): Promise<T> {
  const context = sessionContext(values, { timeout: 600_000, ...options });
  const dial: Dial = async (destination, signal) => {
    const port = ports[destination.port] ?? destination.port;
    if (port !== "silent") return context.dial({ ...destination, port }, signal);
    await once(signal, "abort");
    throw signal.reason;
  };
  const profile = { id: "p", name: "P", access: "edit" } as const;
  return using(system.open({ profile, name: system.id, system: system.id, values }, { ...context, dial }, NEVER), use);
}

export const rejectionOf = (call: Promise<unknown>): Promise<Failure> =>
  call.then(
    () => assert.fail("It did not fail."),
    (error: unknown) => (isFailure(error) ? error : assert.fail(String(error))),
  );
