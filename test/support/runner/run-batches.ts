import { type Batch, resultName } from "./batches";
import { failed, type Result, type Results } from "./results";
import { schedule } from "./scheduler";

/** Runs batches in parallel, each once. */
export async function runBatches(
  batches: readonly Batch[],
  capacity: number,
  run: (batch: Batch) => Promise<Results>,
): Promise<Results> {
  const results: Record<string, Result> = {};
  await schedule(batches, capacity, async (batch) => {
    const byPath = await run(batch).catch((error: unknown) => failAll(batch, error));
    for (const [path, result] of Object.entries(byPath)) results[resultName(batch, path)] = result;
  });
  return results;
}

function failAll({ paths }: Batch, error: unknown): Record<string, Result> {
  const message = error instanceof Error ? error.message : String(error);
  console.log(`FAIL ${paths.join(", ")}: ${message}`);
  return Object.fromEntries(paths.map((path) => [path, failed(message)]));
}
