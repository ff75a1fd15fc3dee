import { type Batch, resultName } from "./batches";
import { failed, type Result, type Results } from "./results";
import { type Reserve, schedule } from "./scheduler";

/** Runs batches in parallel, each once. */
export async function runBatches(
  batches: readonly Batch[],
  capacity: number,
  run: (batch: Batch) => Promise<Results>,
  reserve?: Reserve,
): Promise<Results> {
  const results: Record<string, Result> = {};
  const runAndRecord = async (batch: Batch): Promise<void> => {
    const byPath = await run(batch).catch((error: unknown) => failAll(batch, error));
    for (const [path, result] of Object.entries(byPath)) results[resultName(batch, path)] = result;
  };
  await schedule(batches, capacity, runAndRecord, reserve);
  return results;
}

function failAll({ paths }: Batch, error: unknown): Record<string, Result> {
  const message = error instanceof Error ? error.message : String(error);
  console.log(`FAIL ${paths.join(", ")}: ${message}`);
  return Object.fromEntries(paths.map((path) => [path, failed(message)]));
}
