import type { JobAction, JobEntry } from "../../../contract/job-queues";
import { type Text, text } from "../../../text";
import type { QueueName } from "../library";
import type { JobStore } from "../store";

/** How one library retries, promotes and removes a job. It knows no server, like a `JobLibrary`. */
export interface JobChanger {
  /** From `buildScript`. It changes one job. */
  readonly script: string;
  /** What a retry deletes, as a sentence. */
  readonly retryLoss?: Text;
  /** Reads what the script needs for a job, or why the job must be left alone. */
  prepare(store: JobStore, queue: QueueName, entry: JobEntry, action: JobAction): Promise<ScriptInput | Refusal>;
}

export interface ScriptInput {
  /** The keys that the script uses, by their names in its table `key`. */
  readonly keys: Readonly<Record<string, string | undefined>>;
  /** Keys that did not exist during planning. The script changes nothing if one of them does. */
  readonly absent?: readonly string[];
  /** How the change differs from the library's own call, as a sentence. A plan shows each constant once. */
  readonly caveat?: Text;
  /** The script's table `given`. @param now when it is sent, in milliseconds since 1970 by the server's clock */
  listArguments(now: number): Readonly<Record<string, string | Buffer | undefined>>;
}

export interface Refusal {
  /** A sentence that fits one job as well as many. */
  readonly refused: Text;
}

export const REFUSALS = {
  left: { refused: text("The state has changed in the meantime.") },
  due: { refused: text("The due time is so close that the library's scheduler may be at work.") },
  noData: { refused: text("The job's data is missing.") },
  locked: { refused: text("A worker still holds the job.") },
  flow: { refused: text("Other jobs of a flow or batch would be affected.") },
  repeats: { refused: text("The schedule of a repeating job would be affected.") },
  unique: { refused: text("The library's record of unique jobs would be affected.") },
  group: { refused: text("A group of jobs would be affected.") },
  rateLimit: { refused: text("The job's rate limit would be affected.") },
} as const satisfies Record<string, Refusal>;

/** Keys whose existence forbids a change, each with the reason. */
export type Obstacles = readonly (readonly [key: string, refusal: Refusal])[];

/** The refusal of the first obstacle that exists, or else the input, with which the script checks them again. */
export async function unlessObstructed(
  store: JobStore,
  obstacles: Obstacles,
  input: ScriptInput,
): Promise<ScriptInput | Refusal> {
  const found = await Promise.all(obstacles.map(([key]) => store.exists(key)));
  return obstacles[found.indexOf(true)]?.[1] ?? { ...input, absent: obstacles.map(([key]) => key) };
}
