import { ENGINE_NEEDS, isEngineNeed } from "../../../dev/containers/needs";
import { SHARED_SERVERS, type SharedServer } from "../../../dev/servers/shared";
import { JVM } from "../../../scripts/programs.mjs";

/** The words of an `@needs` line, each with the programs that it requires. */
export const NEEDS = {
  redis: ["redis"],
  kafka: JVM,
  hdfs: JVM,
  "own:redis": ["redis"],
  "own:kafka": JVM,
  "own:hdfs": JVM,
  "own:cassandra": [...JVM, "olderJava"],
  "java:older": ["olderJava"],
  "own:memcached": ["memcached"],
  "own:mongodb": [],
  "own:rabbitmq": ["rabbitmq"],
  "own:zookeeper": JVM,
  chromium: ["chromium"],
  conda: [],
  engine: ENGINE_NEEDS.engine.programs,
  "engine:hdfs": ENGINE_NEEDS["engine:hdfs"].programs,
  "engine:kafka": ENGINE_NEEDS["engine:kafka"].programs,
  "engine:workers": ENGINE_NEEDS["engine:workers"].programs,
  "engine:testcontainers": ENGINE_NEEDS["engine:testcontainers"].programs,
  git: ["git"],
  java: JVM,
  kerberos: ["kerberos"],
  lsof: ["lsof"],
  openssl: ["openssl"],
  proxies: ["proxies", "sshd"],
  python: ["python"],
  sshd: ["sshd"],
  twemproxy: ["twemproxy"],
} satisfies Record<string, readonly string[]>;
export type Need = keyof typeof NEEDS;

/** From the smallest run to the largest: `npm test` runs the core, `.ci/run` adds the gate, and `test:all` the rest. */
export const TEST_SETS = ["core", "gate", "rest"] as const;
export type TestSet = (typeof TEST_SETS)[number];

/** The first line of a test file: `// @needs redis own:kafka conda? @core` */
export interface Declaration {
  readonly needs: readonly Need[];
  /** Needs with a question mark: the file itself skips the tests that use them. */
  readonly optional: readonly Need[];
  /** From `@core` or `@gate`. A file with neither is in the rest. */
  readonly set: TestSet;
  /** Whether nothing else may run at the same time. */
  readonly alone: boolean;
  /** Whether the file needs its shared servers for itself, because it compares or changes a whole server. */
  readonly exclusive: boolean;
  /** From `@reuse:<name>`. Server tests with the same name run in one process, so they can share `reuseServer`'s servers. */
  readonly reuse?: string;
  /** From `@window:<name>`. Workbench files with the same name run in one process, so they can share a window. */
  readonly window?: string;
}

const KEYWORDS = ["nothing", "@core", "@gate", "@alone", "@exclusive"];
const GROUP = /^@(window|reuse):[\w-]+$/;

/** Returns undefined if the source has no declaration. Throws on an unknown word. */
export function parseDeclaration(path: string, source: string): Declaration | undefined {
  const words = /^\/\/ @needs (.+)/.exec(source)?.[1]?.trim().split(/\s+/);
  if (!words) return undefined;
  const requireNeed = (word: string): Need => {
    const name = word.replace(/\?$/, "");
    if (Object.hasOwn(NEEDS, name)) return name as Need;
    throw new Error(
      `${path}: unknown word "${word}" after @needs. Use ${[...Object.keys(NEEDS), ...KEYWORDS, "@window:<name>", "@reuse:<name>"].join(", ")}.`,
    );
  };
  const [set = "rest", other] = TEST_SETS.filter((name) => words.includes(`@${name}`));
  if (other) throw new Error(`${path}: @${set} and @${other} exclude each other. The gate also runs the core.`);
  const findName = (prefix: string) => words.find((word) => word.startsWith(prefix))?.slice(prefix.length);
  const declaration: Declaration = {
    needs: words.filter((word) => !KEYWORDS.includes(word) && !GROUP.test(word)).map(requireNeed),
    optional: words.filter((word) => word.endsWith("?")).map(requireNeed),
    set,
    alone: words.includes("@alone"),
    exclusive: words.includes("@exclusive"),
    reuse: findName("@reuse:"),
    window: findName("@window:"),
  };
  const conflict = declaration.needs.some(isEngineNeed) && words.find(conflictsWithEngine);
  if (conflict) throw new Error(`${path}: a file with an engine cannot declare ${conflict}.`);
  return declaration;
}

/** A file with an engine runs by itself, in a network without the shared servers. `npm test` must not need an engine. */
const conflictsWithEngine = (word: string): boolean =>
  word === "@core" || GROUP.test(word) || /^engine.*\?$/.test(word) || SHARED_SERVERS.some((name) => name === word);

/** Whether `.ci/run` runs the file, which it also does with those of the core. */
export const runsInGate = ({ set }: Pick<Declaration, "set">): boolean => set !== "rest";

/** The shared servers that any of the files declares. */
export const sharedServersOf = (files: readonly Declaration[]): SharedServer[] =>
  SHARED_SERVERS.filter((name) => files.some(({ needs }) => needs.includes(name)));
