import { mock } from "node:test";

/** Runs a test as if the engine and its servers were in a virtual machine whose clock is behind. It sets ours ahead. */
export async function withEngineBehind<T>(ms: number, run: () => Promise<T>): Promise<T> {
  const { now } = Date;
  const { mock: shifted } = mock.method(Date, "now", () => now() + ms);
  try {
    return await run();
  } finally {
    shifted.restore();
  }
}
