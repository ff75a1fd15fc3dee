import type { Environment } from "../connections/profile";
import { formatAddress, splitUri } from "../core/address";
import type { IgnoreEntry } from "../features/rules/policy";
import { FolderSchemas } from "./decoding/folder-schemas";
import type { ObserverHost } from "./host";
import { createObserver, type Observer } from "./observer";
import type { FrontEnd } from "./operations/call";
import { InvalidOption } from "./operations/input";

export interface StandaloneOptions {
  /** The value of `clusterObserver.profiles`. It is trusted like the user's own settings. */
  readonly profiles: unknown;
  /** The value of `clusterObserver.decode`. */
  readonly decode?: unknown;
  /** The value of `clusterObserver.findings`. */
  readonly findings?: unknown;
  /** The folder with the schema files that decoding rules name, and the start of a relative path in `compose`. */
  readonly schemaFolder?: string;
  /** The variables for `${env:NAME}`. The default is the environment of the process. */
  readonly environment?: Environment;
  /** The deadline of each call to a server. The default is 10,000. */
  readonly timeoutMs?: number;
  /** True to run a container's own bash or nc as a relay, if nothing else reaches its server. */
  readonly allowRelay?: boolean;
  readonly log?: (line: string) => void;
}

export interface PlainHostOptions extends StandaloneOptions, Pick<ObserverHost, "openFindings"> {
  /**
   * The content of a settings.json. It supplies the settings of systems, such as `clusterObserver.redis.delimiter`, and
   * the defaults of `profiles`, `decode`, `findings` and `timeoutMs`.
   */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** True if the files of this machine have addresses (`local-files/addresses.ts`). Only the command line sets it. */
  readonly hasLocalFiles?: boolean;
  /** Findings to ignore beside those of the settings. */
  readonly ignore?: readonly IgnoreEntry[];
}

/** The default timeout, which equals that of the setting `clusterObserver.timeout`. */
const DEFAULT_TIMEOUT_MS = 10_000;
const MAX_TIMEOUT_MS = 600_000;

/** The front end that reads and writes addresses as `cluster://` text. */
export const TEXT_ADDRESSES: FrontEnd<string> = { toLink: formatAddress, toParts: (link) => splitUri(String(link)) };

/** The observer with the smallest possible host, for programs outside the editor. The caller disposes it. */
export function createPlainObserver(options: PlainHostOptions): Observer {
  const { schemaFolder, environment = process.env, log, settings = {}, hasLocalFiles } = options;
  const { timeoutMs = readTimeout(settings["clusterObserver.timeout"]) } = options;
  if (!(timeoutMs >= 1 && timeoutMs <= MAX_TIMEOUT_MS))
    throw new InvalidOption(`timeoutMs must be from 1 to ${MAX_TIMEOUT_MS}, not ${timeoutMs}`);
  const readSource = (name: "profiles" | "decode" | "findings") =>
    options[name] === undefined ? settings[`clusterObserver.${name}`] : options[name];
  return createObserver({
    sources: (setting) => [
      { origin: "user", value: readSource(setting) },
      ...(setting === "findings" ? [{ origin: "user", value: { ignore: options.ignore } } as const] : []),
    ],
    environment,
    hasLocalFiles,
    openFindings: options.openFindings,
    sharesLockHolds: true,
    containers: { isTrusted: () => true, relays: options.allowRelay === true, getFolder: () => schemaFolder },
    timeout: () => timeoutMs,
    setting<T>(system: string, name: string, fallback: T): T {
      const value = settings[`clusterObserver.${system}.${name}`];
      return typeof value === typeof fallback ? (value as T) : fallback;
    },
    log: (line, level) => (level === "debug" ? undefined : log?.(line)),
    schemaFiles: schemaFolder === undefined ? undefined : new FolderSchemas(schemaFolder),
  });
}

/** Converts `clusterObserver.timeout` to milliseconds, and limits it to its range as the editor does. */
const readTimeout = (seconds: unknown): number =>
  typeof seconds === "number" ? Math.min(MAX_TIMEOUT_MS, Math.max(1, Math.floor(seconds)) * 1000) : DEFAULT_TIMEOUT_MS;
