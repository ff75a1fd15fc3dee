import { createReadStream } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { createScanner, type ParseError, parse, printParseErrorCode } from "jsonc-parser";
import { expandHome } from "../connections/expand-home";
import { isRecord } from "../core/collections/is-record";
import type { StandaloneOptions } from "../standalone";
import { decodeFileText, describeReadProblem } from "./read-file";
import { UsageError } from "./usage-error";

const MAX_BYTES = 16 * 1024 * 1024;
/** the range of the setting `clusterObserver.timeout`, in seconds */
const TIMEOUT = { min: 1, max: 600 };
const MAX_DEPTH = 100;
const PREFIX = "clusterObserver";

export interface ProfilesFile extends StandaloneOptions {
  /** this extension's settings by their full names, such as `clusterObserver.redis.delimiter` */
  readonly settings: Readonly<Record<string, unknown>>;
}

/**
 * Reads the file of `--profiles`: the array of `clusterObserver.profiles`, or settings that contain it. The observer
 * checks the profiles, and trusts them like the user's own settings, since the user has named the file.
 * @param cwd what a relative path starts from
 */
export async function readProfilesFile(path: string, cwd: string): Promise<ProfilesFile> {
  const file = resolve(cwd, expandHome(path));
  const invalid = (why: string) => new UsageError(`Cannot read the profiles in ${path}. ${why}`);
  const bytes = await buffer(createReadStream(file, { end: MAX_BYTES })).catch((error: NodeJS.ErrnoException) => {
    throw invalid(describeReadProblem(error, "settings.json"));
  });
  if (bytes.length > MAX_BYTES) throw invalid("The file is larger than 16 MB.");
  const root = parseJson(decodeFileText(bytes), invalid);
  const found = Array.isArray(root) ? { profiles: root } : findSettings(root);
  // A project that connects by connection strings may have only accepted findings.
  const { findings, profiles = findings === undefined ? undefined : [], decode, timeout } = found;
  if (!Array.isArray(profiles))
    throw invalid(`It must be a list of profiles, or settings in which "${PREFIX}.profiles" is one.`);
  // Comments and the settings of other extensions may have any encoding.
  if (JSON.stringify([profiles, decode]).includes("\ufffd")) throw invalid("Save the file as UTF-8.");
  if (timeout !== undefined && !(typeof timeout === "number" && timeout >= TIMEOUT.min && timeout <= TIMEOUT.max))
    throw invalid(`"${PREFIX}.timeout" must be a number of seconds from ${TIMEOUT.min} to ${TIMEOUT.max}.`);
  const settings = Object.fromEntries(Object.entries(found).map(([name, value]) => [`${PREFIX}.${name}`, value]));
  return {
    profiles,
    decode,
    settings,
    timeoutMs: timeout && timeout * 1_000,
    schemaFolder: findSchemaFolder(file, cwd),
  };
}

/** The parser recurses, so the depth is checked on the tokens first. */
function isTooDeep(source: string): boolean {
  const scanner = createScanner(source, true);
  /** A closing bracket of the other kind closes nothing. */
  const open: string[] = [];
  for (scanner.scan(); scanner.getTokenOffset() < source.length && open.length <= MAX_DEPTH; scanner.scan()) {
    const first = source.charAt(scanner.getTokenOffset());
    if (first === "[" || first === "{") open.push(first === "[" ? "]" : "}");
    else if (first === open.at(-1)) open.pop();
  }
  return open.length > MAX_DEPTH;
}

/** An error names only its position, since the text there may be a secret. */
function parseJson(source: string, invalid: (why: string) => Error): unknown {
  if (!source.trim()) throw invalid("The file is empty.");
  if (isTooDeep(source)) throw invalid(`It is nested more than ${MAX_DEPTH} levels deep.`);
  const errors: ParseError[] = [];
  const value: unknown = parse(source, errors, { allowTrailingComma: true });
  const [first] = errors;
  if (!first) return value;
  const lines = source.slice(0, first.offset).split(/\r\n?|\n/);
  const problem = printParseErrorCode(first.error).replace(/\B[A-Z]/g, " $&");
  const position = `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
  throw invalid(`It is not valid JSON: ${problem.toLowerCase()} at ${position}.`);
}

/** This extension's settings without their prefix, from a settings.json, a .code-workspace or a devcontainer.json. */
function findSettings(root: unknown): Readonly<Record<string, unknown>> {
  const member = (value: unknown, name: string) => (isRecord(value) ? value[name] : undefined);
  const owners = [root, member(root, "settings"), member(member(member(root, "customizations"), "vscode"), "settings")];
  const entries = owners.filter(isRecord).flatMap((owner) =>
    Object.entries(owner).flatMap(([name, value]): [string, unknown][] => {
      if (name === PREFIX && isRecord(value)) return Object.entries(value);
      return name.startsWith(`${PREFIX}.`) ? [[name.slice(PREFIX.length + 1), value]] : [];
    }),
  );
  return Object.fromEntries(entries);
}

/** The folder that the editor would have open. The user's own settings belong to no project. */
function findSchemaFolder(file: string, cwd: string): string {
  const folder = dirname(file);
  if ([".vscode", ".devcontainer"].includes(basename(folder))) return dirname(folder);
  return basename(folder) === "User" || /^\/(dev|proc)\b/.test(folder) ? cwd : folder;
}
