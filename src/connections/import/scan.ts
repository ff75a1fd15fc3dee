import { basename, dirname } from "node:path";
import type { System } from "../../core/contract/system";
import { TimeSlice, throwIfAborted } from "../../core/deadline";
import { isFailure } from "../../core/failure";
import { count, type Text, text } from "../../core/text";
import type { Environment } from "../profile";
import { buildCandidate, type Candidate, mergeDuplicates, unique } from "./candidate";
import { isComposeFile } from "./compose/definitions";
import { importDevContainer, isDevContainerFile } from "./compose/dev-container";
import { importCompose } from "./compose/project";
import { type Unpublished, UnpublishedFailure } from "./compose/unpublished";
import { type DefinedPort, type ImportContext, type Parsers, type Source, skipped } from "./context";
import { importEnvFile } from "./env-file";
import { importHadoop } from "./hadoop";
import { joinContainers } from "./join";
import { BOOTSTRAP, importKafkaProperties } from "./kafka-properties";
import { chooseMainStack } from "./main-stack";
import { importJsonSettings, importYamlSettings } from "./nested-settings";
import { identifyRealFile, isSpringFile, isTemplate, locate, type Origin, withStacks } from "./origin";
import { withProjectVariables } from "./project-variables";
import { ConfigFiles } from "./read-file";
import { importSpring } from "./spring/application";
import { yamlDocuments } from "./spring/documents";
import { isManifest } from "./yaml-documents";

export interface ScanHost extends Parsers {
  readonly systems: readonly System[];
  readonly env: Environment;
  /** True if the extension runs in the container that the project's devcontainer.json describes. */
  readonly isInDevContainer?: boolean;
  /** True if a container engine can lead to services without a fixed port, which are then addressed by their names. */
  readonly hasEngine?: boolean;
}

export interface FileSet {
  readonly files: readonly string[];
  /** The folder outside which nothing is read. It is absent for the user's own files. */
  readonly root?: string;
  /** True if the user chose these files, and so wants to know why one yields nothing. */
  readonly isChosen?: boolean;
}

export interface Skipped extends Source {
  readonly why: Text;
  /** The Compose service, if publishing its port would be enough to connect to it. */
  readonly unpublished?: Unpublished;
}

export interface ScanResult {
  readonly candidates: readonly Candidate[];
  readonly skipped: readonly Skipped[];
  /** The fixed ports of the servers that the project runs for development. */
  readonly ports: readonly DefinedPort[];
}

/** The most sections that are read from one file, or from the files of one application. */
const MAX_SECTIONS = 2_000;

type Importer = (files: readonly string[], context: ImportContext) => Promise<void>;

/** Reads connections from configuration files. Opens no socket and runs no program. */
export async function scan(sets: readonly FileSet[], host: ScanHost, signal: AbortSignal): Promise<ScanResult> {
  const results: ScanResult[] = [];
  for (const set of sets) results.push(await new Scan(set, host, signal).run());
  return {
    candidates: mergeDuplicates(results.flatMap(({ candidates }) => candidates)),
    skipped: unique(results.flatMap(({ skipped }) => skipped)),
    ports: unique(results.flatMap(({ ports }) => ports)),
  };
}

function chooseImporter(file: string): Importer {
  if (isSpringFile(file)) return importSpring;
  return file.toLowerCase().endsWith(".xml") ? importHadoop : importFile;
}

/** Imports a file that stands alone. If its name does not tell the format, its content does. */
async function importFile([file = ""]: readonly string[], context: ImportContext): Promise<void> {
  const name = basename(file).toLowerCase();
  const isYaml = /\.ya?ml$/.test(name);
  const isProperties = name.endsWith(".properties");
  if (name.endsWith(".json")) return importJsonSettings(file, context);
  if (/^env\b|\.env\b|^\.env/.test(name) && !isYaml && !isProperties) return importEnvFile(file, context);
  const isNamedCompose = isYaml && /compose(?!r)/.test(name);
  // Most files belong to other tools, so a pattern rules them out before they are parsed.
  const importer = await (isNamedCompose ? context.load : context.peek)(file, (content) => {
    if (/^spring(:|\.\w+\.)/m.test(content) && (isProperties || (isYaml && yamlDocuments(content).length)))
      return () => importSpring([file], context);
    if (!isYaml) return content.includes(BOOTSTRAP) ? importKafkaProperties : undefined;
    if (isManifest(content)) return undefined;
    return isNamedCompose || isComposeFile(content) ? importCompose : importYamlSettings;
  });
  await importer?.(file, context);
  // The first version of the Compose format has no `services`.
  if (context.isChosen && importer === importYamlSettings) await importCompose(file, context);
}

/** Reads one project. Its files are never joined with those of another. */
class Scan {
  private readonly candidates: Candidate[] = [];
  private readonly containers: Origin[] = [];
  private readonly problems: (Omit<Skipped, keyof Source> & { readonly origin: Origin })[] = [];
  private readonly realFiles: ReadonlySet<string>;
  private readonly files: ConfigFiles;
  private readonly slice = new TimeSlice();

  constructor(
    private readonly set: FileSet,
    private readonly host: ScanHost,
    private readonly signal: AbortSignal,
  ) {
    this.files = new ConfigFiles(set.root);
    this.realFiles = new Set(set.files.filter((file) => !isTemplate(file)).map(identifyRealFile));
  }

  async run(): Promise<ScanResult> {
    const files = new Set([...this.set.files].sort());
    for (const file of [...files].filter(isDevContainerFile)) {
      files.delete(file);
      if (!this.host.isInDevContainer) continue;
      for (const read of (await this.attempt({ file }, () => importDevContainer(file, this.context()))) ?? [])
        files.delete(read);
    }
    for (const [importer, own] of Map.groupBy([...files], chooseImporter)) {
      for (const group of Map.groupBy(own, (file) => (importer === importFile ? file : dirname(file))).values())
        await this.attempt({ file: group[0] ?? "" }, () => importer(group, this.context()));
    }
    const located = this.candidates.map((one) => ({
      ...one,
      sources: one.sources.map((origin) => withStacks(origin, this.containers)),
    }));
    const joined = mergeDuplicates(joinContainers(located, this.containers, this.host.env));
    const { candidates, problems, ports } = chooseMainStack(joined, this.problems, this.containers);
    return {
      candidates,
      ports,
      skipped: problems.map(({ origin: { file, section }, ...problem }) => ({ file, section, ...problem })),
    };
  }

  /**
   * Runs one piece of work, and returns undefined if it fails.
   * @param source The source that a failure is reported for. Without one, it is not reported.
   */
  private async attempt<T>(source: Source | undefined, work: () => Promise<T>): Promise<T | undefined> {
    if (this.slice.isOver) await this.slice.next(this.signal);
    try {
      throwIfAborted(this.signal);
      return await work();
    } catch (error) {
      throwIfAborted(this.signal);
      if (!source) return undefined;
      const origin = locate(source, this.set.root, this.realFiles);
      // The messages of parsers quote the input.
      const why = isFailure(error) ? error.what : text("The file cannot be parsed.");
      this.problems.push({
        origin,
        why,
        ...(error instanceof UnpublishedFailure && { unpublished: error.unpublished }),
      });
      return undefined;
    }
  }

  private context(): ImportContext {
    const { host } = this;
    const { root, isChosen } = this.set;
    let sections = 0;
    const load = <T>(file: string, parse: (content: string) => T, isReported = false) =>
      this.attempt(isReported ? { file } : undefined, async () => {
        const content = await this.files.read(file);
        return content === undefined ? undefined : parse(content);
      });
    const context: ImportContext = {
      ...host,
      root,
      isChosen,
      load: (file, parse) => load(file, parse, true),
      peek: (file, parse) => load(file, parse, isChosen),
      listFolder: (folder) => this.files.listFolder(folder),
      section: async (source, read, { isGuess } = {}) => {
        if (++sections > MAX_SECTIONS) throw skipped(text("Reading stopped after {0} sections.", count(MAX_SECTIONS)));
        const origin = locate(source, root, this.realFiles);
        if (source.container) this.containers.push(origin);
        await this.attempt(isGuess && !isChosen ? undefined : source, async () => {
          for (const found of await read()) {
            const system = host.systems.find(({ id }) => id === found.system);
            if (system)
              this.candidates.push(
                buildCandidate(await withProjectVariables(found, origin, context), system, origin, host.env),
              );
          }
        });
      },
    };
    return context;
  }
}
