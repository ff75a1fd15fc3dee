// What the sweep asks. Each operation of the table needs a cell, or this file does not compile.
import type { OperationName } from "../../../src/observer/operations/operations";
import { RARE } from "./data";

/** A step of a user: a command of the palette, the answer to its question, or a click on a tab of the page. */
export type Step = Readonly<Partial<Record<"command" | "answer" | "tab", string>>>;

export interface Cell {
  /** The address below the profile. */
  readonly path: string;
  readonly input?: Readonly<Record<string, string | number | boolean | readonly string[]>>;
  /** What a user does after opening the address. Absent: the editor has no such view. */
  readonly editor?: readonly Step[];
  /** A text that the page has once the work is done. */
  readonly shows?: RegExp;
  /** Follows the address in Go to…. */
  readonly query?: string;
}

export const PROFILE = "cluster://sweep";

/** Many small things, a few large ones, and many names. */
const PLACES = {
  "kafka.small": "kafka/topics/parcels",
  "kafka.large": "kafka/topics/routes",
  "kafka.names": "kafka/topics/sensors",
  "redis.small": "redis/1/parcel:/",
  "redis.large": "redis/2/route:/",
  "redis.names": "redis/3",
  "redis.stream": "redis/4/scans",
  "hdfs.large": "hdfs/sweep/parcels.jsonl",
  "hdfs.small": "hdfs/sweep/parts",
};
type Place = keyof typeof PLACES;
type Cells = Readonly<Record<string, Cell>>;

const hasEntries = (place: string) => place === "redis.stream" || place.startsWith("hdfs");

/** @param toCell gets whether the editor opens the place as a page with a search box */
const inEachPlace = (toCell: (hasPage: boolean) => Omit<Cell, "path">): Cells =>
  Object.fromEntries(
    Object.entries(PLACES).map(([place, path]) => {
      const cell = toCell(!place.startsWith("hdfs") && place !== "redis.names");
      return [place, { ...cell, path, input: { ...cell.input, ...(hasEntries(place) && { entries: true }) } }];
    }),
  );

const select = (cell: Omit<Cell, "path">, ...places: Place[]): Cells =>
  Object.fromEntries(places.map((place) => [place, { ...cell, path: PLACES[place] }]));

const run = (command: string, ...more: Step[]): Pick<Cell, "editor"> => ({ editor: [{ command }, ...more] });

export const CELLS: Readonly<Record<OperationName, Cells>> = {
  profiles: { start: { path: "" } },
  list: {
    "kafka.topics": { path: "kafka/topics", input: { limit: 200 }, editor: [] },
    ...select({ input: { limit: 200 }, editor: [] }, "redis.small", "redis.names", "hdfs.small"),
  },
  read: select({}, "hdfs.large"),
  decode: {
    "redis.large": { path: "redis/2/route:1", editor: [] },
    ...select({ input: { limit: 100 }, editor: [] }, "kafka.small", "redis.stream", "hdfs.large"),
  },
  describe: select({}, "kafka.small", "redis.stream", "hdfs.small"),
  health: Object.fromEntries(["kafka", "redis", "hdfs"].map((path) => [path, { path }])),
  lag: {
    kafka: { path: "kafka", ...run("Kafka: Consumer Lag") },
    redis: { path: "redis", ...run("Redis: Consumer Lag") },
  },
  jobs: { bullmq: { path: "redis/6", input: { queue: "labels", limit: 100 } } },
  locks: { redis: { path: "redis/5", ...run("Redis: Lock Status") } },
  search: {
    ...inEachPlace((hasPage) => ({
      input: { text: RARE },
      ...(hasPage && { editor: [], query: `?search=${RARE}`, shows: /\b1 (record|key|match)\b/ }),
    })),
    "kafka.topics": { path: "kafka/topics/depot-*", input: { text: RARE } },
  },
  count: inEachPlace((hasPage) => ({
    input: { by: ["state"] },
    shows: /in 5 groups/,
    ...(hasPage && run("Cluster Observer: Count…", { answer: "state" })),
  })),
  fields: inEachPlace((hasPage) => (hasPage ? { editor: [{ tab: "Fields" }], shows: /Fields of all/ } : {})),
  mark: select({}, "redis.small"),
  changes: { kafka: { path: "kafka" }, ...select({}, "redis.small", "redis.large", "redis.names", "hdfs.small") },
  compare: {
    ...select({ input: { other: `${PROFILE}/kafka/topics/parcels-copy` } }, "kafka.small"),
    ...select({ input: { other: `${PROFILE}/redis/7/parcel:/` } }, "redis.small"),
  },
};

/** The features that are no operation. Exports and imports run on the command line, and the others in the editor. */
export const OTHER_CELLS: Readonly<Record<string, Cells>> = {
  export: {
    ...select({}, "kafka.small", "kafka.large", "redis.small", "redis.large", "redis.names", "redis.stream"),
    "kafka.topics": { path: "kafka/topics" },
  },
  import: {
    ...select({ input: { other: `${PROFILE}/kafka/topics/parcels-copy` } }, "kafka.small"),
    ...select({ input: { other: `${PROFILE}/redis/8` } }, "redis.small", "redis.large", "redis.names", "redis.stream"),
  },
  analysis: select(
    { ...run("Redis: Analyze Keys and Memory…"), shows: /[1-9][\d,]* keys/ },
    "redis.small",
    "redis.names",
  ),
  overview: select(run("Cluster Observer: Open Overview"), "kafka.small"),
};
