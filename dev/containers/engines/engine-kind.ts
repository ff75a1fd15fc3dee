import type { Daemon } from "../../servers/process";

/** What differs between the engines that the tests run. All of an engine's state is in one folder. */
export interface EngineKind {
  /** Installs what is missing. Returns the folders to put on the PATH. */
  prepare(): Promise<readonly string[]>;
  /** Writes the engine's settings, and returns the variables that it and its command line need. */
  configure(folder: string): NodeJS.ProcessEnv;
  /** Starts the engine in its namespaces. The first process is the one that serves the socket. */
  launch(folder: string): Promise<readonly [Daemon, ...Daemon[]]>;
  /** The paths of its cgroups below each hierarchy, children first. Some may not exist. */
  listCgroups(folder: string): readonly string[];
}
