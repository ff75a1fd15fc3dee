/** A count by a unique field, the same with a measure, a search for a text, and an export. */
const COMMON = ["count", "measure", "text", "export"] as const;

/** Tables are sorted by a number and by a unique text, and exported as CSV and as JSON lines. */
export const FILE_WORKS = [...COMMON, "sort", "sortText", "exportJson"] as const;
/** `connect` loads the system's client, as the first click in its tree does. */
export const KAFKA_WORKS = ["connect", ...COMMON] as const;
export const REDIS_WORKS = [...KAFKA_WORKS, "restore"] as const;

export interface FileTask {
  readonly work: (typeof FILE_WORKS)[number];
  readonly path: string;
}

export interface ServerTask {
  readonly work: (typeof REDIS_WORKS)[number];
  /** as in a profile */
  readonly connection: { readonly system: string; readonly [field: string]: unknown };
  /** below the connection */
  readonly place: readonly string[];
}

/** One piece of work, as the benchmark passes it to the extension host. Its data has `items` rows, keys or records. */
export type Task = (FileTask | ServerTask) & { readonly name: string; readonly items: number };

/** The variable with the folder through which the tasks and their figures are passed. */
export const FOLDER_VARIABLE = "CLUSTER_OBSERVER_BENCH_FOLDER";
export const TASKS_FILE = "tasks.json";
export const FIGURES_FILE = "figures.json";
