// What the path of a file says about its purpose.
import { basename, dirname, join, relative, sep } from "node:path";
import type { Source } from "./context";

/** What a file can be meant for, the likeliest to run on a developer's machine first. */
const PURPOSES = {
  development: undefined,
  production: /^(prod|production|prd|pro|live|release|k8s|kubernetes|helm)$/,
  staging: /^(stag(e|ing)|stg|uat|qa|preprod)$/,
  test: /^(tests?|testing|testdata|e2e|ci|cypress|fixtures?|bench(marks?)?|(unit|integration|functional)tests?)$/,
  example: /^(docs?|documentation|examples?|samples?|demos?|tutorials?|contrib)$/,
  /** a backup, or a template whose real file exists */
  replaced: /^(bak|backup|old)$/,
};
type Purpose = keyof typeof PURPOSES;
const ORDER = Object.keys(PURPOSES) as readonly Purpose[];

/** These words say how an application is deployed, but not where. */
const PLATFORM = /^(k8s|kubernetes|helm)$/;
const TEMPLATE = /^(example|sample|template|tmpl|tpl|dist|defaults?)$/;
const FORMAT = /^(docker|compose|override|env|application|bootstrap|appsettings|config|ya?ml|properties|json)$/;
const DEVELOPMENT = /^(dev|develop|development|local)$/;
/** The words by which the name of a file can differ from one that it overrides, besides those of templates and development. */
const OVERRIDE = /^(docker|override|ya?ml|properties)$/;
/** The variants for a developer's machine, each of which overrides those before it: .env, .env.local, .env.development.local. */
export const CLIENT_VARIANTS: readonly string[] = ["", "dev", "dev.dev"];
/** Folders whose files serve the folder above them. */
const SUPPORT_FOLDER =
  /^[._]?((docker|compose|deploy|infra).*|dev(container|ops|env|elopment)?|local|ops|scripts?|build|conf(igs?)?|etc|envs?|resources)$/i;

export interface Origin extends Source {
  readonly purpose: Purpose;
  /** the folder of the application that the file belongs to */
  readonly scope: string;
  /** what the name adds to the usual one: `dev` for compose.local.yml and .env.development, and empty for .env */
  readonly variant: string;
  readonly isTemplate: boolean;
  /** The name of the deployment that it describes: `staging` for `.env.staging`, and `prod-eu` for `application-prod-eu.yml`. */
  readonly environment?: string;
  /** for a client, the scopes of all stacks that it could belong to */
  readonly stackScopes?: readonly string[];
}

const splitName = (name: string): readonly string[] => name.toLowerCase().match(/[\p{L}\d]+/gu) ?? [];
const splitRealName = (file: string) => splitName(basename(file)).filter((word) => !TEMPLATE.test(word));

export const isTemplate = (file: string): boolean => splitName(basename(file)).some((word) => TEMPLATE.test(word));

export const isSpringFile = (file: string): boolean =>
  /^(application|bootstrap).*\.(ya?ml|properties)$/i.test(basename(file));

export const isProductionName = (name: string): boolean =>
  splitName(name).some((word) => PURPOSES.production.test(word));

/** Whether a name is that of production or staging. */
export const isDeployment = (name: string): boolean =>
  isProductionName(name) || splitName(name).some((word) => PURPOSES.staging.test(word));

export const isUnused = ({ use }: Source): boolean => use === "inactive" || use === "overridden";

/** Equal for a template and the file that is made from it. */
export const identifyRealFile = (file: string): string => join(dirname(file), splitRealName(file).sort().join("."));

export const parseVariant = (file: string): string =>
  splitRealName(file)
    .filter((word) => !FORMAT.test(word))
    .map((word) => word.replace(DEVELOPMENT, "dev"))
    .join(".");

export function findScope(folder: string, root = folder): string {
  const parts = relative(root, folder).split(sep);
  const end = parts.findIndex(
    (part, index) => SUPPORT_FOLDER.test(part) || (part === "src" && parts[index + 1] === "main"),
  );
  return end < 0 ? folder : join(root, ...parts.slice(0, end));
}

/** Equal for a variable, service or Spring setting in the files of one folder that override each other. */
function identifySetting({ file, section = "" }: Source): string {
  const name = splitRealName(file).filter((word) => !DEVELOPMENT.test(word) && !OVERRIDE.test(word));
  const isDevelopmentProfile = splitName(section).every((word) => DEVELOPMENT.test(word));
  return `${name.sort().join(".")}#${isDevelopmentProfile ? "" : section}`;
}

/** Whether one of two sources overrides the other, as `.env` does with `.env.example`, and `.env.local` with both. */
export function isSameSetting(origin: Origin, other: Source): boolean {
  const folder = dirname(other.file);
  const isSameApplication = folder === dirname(origin.file) || findScope(folder, origin.scope) === origin.scope;
  // The active profile continues whichever one was used before.
  const isSameProfile = origin.use === "active" && isSpringFile(origin.file) && isSpringFile(other.file);
  return isSameApplication && (isSameProfile || identifySetting(origin) === identifySetting(other));
}

/** Whether an application takes a setting from the first source and not from the second. */
export function overrides(origin: Origin, other: Origin): boolean {
  if (!isSameSetting(origin, other)) return false;
  if (origin.isTemplate !== other.isTemplate) return other.isTemplate;
  return !origin.container && CLIENT_VARIANTS.indexOf(origin.variant) > CLIENT_VARIANTS.indexOf(other.variant);
}

/** @param realFiles `identifyRealFile` of the project's files that are not templates */
export function locate(source: Source, root: string | undefined, realFiles: ReadonlySet<string>): Origin {
  const file = source.container?.stack ?? source.file;
  const folders = root ? relative(root, dirname(file)).split(sep) : [];
  // The names of an active file and profile do not matter, but their folder may still be that of a test.
  const isActive = source.use === "active";
  const words = [
    // `shop-demo` and `shop-pro` may be the application itself, but `shop-tests` is not.
    ...folders
      .map(splitName)
      .flatMap((parts) => (parts.length > 1 ? parts.filter((word) => PURPOSES.test.test(word)) : parts)),
    ...(isActive ? [] : splitRealName(file)),
    ...splitName(isActive && source.profile ? "" : (source.section ?? "")).filter(
      (word) => !source.container || PURPOSES.test.test(word),
    ),
  ];
  const isPattern = !isActive && isTemplate(file);
  const isReplaced = isPattern && realFiles.has(identifyRealFile(file));
  const named = ORDER.findLast((purpose) => words.some((word) => PURPOSES[purpose]?.test(word)));
  const isReal = !isPattern && (!named || named === "production" || named === "staging");
  return {
    ...source,
    purpose: isReplaced ? "replaced" : (named ?? "development"),
    scope: findScope(dirname(file), root),
    variant: chooseVariant(source, file),
    isTemplate: isPattern,
    environment: isReal ? nameEnvironment(source.profile ?? file, folders) : undefined,
  };
}

/** Active Compose files stand for the usual one, and an active profile for that of development. */
function chooseVariant({ use, container, profile }: Source, file: string): string {
  if (use === "active" && container) return "";
  return use === "active" && profile && !isDeployment(profile) ? "dev" : parseVariant(profile ?? file);
}

/** The name comes from the file or profile, or else from a folder such as `deploy/staging/`. */
function nameEnvironment(name: string, folders: readonly string[]): string | undefined {
  const words = splitRealName(name).filter((word) => !FORMAT.test(word) && word !== "local");
  const isName = (word: string) => isDeployment(word) && !PLATFORM.test(word);
  // What precedes the name is the file's subject, as in `kafka-staging.properties`, except in `pre-prod`.
  const start = words.findIndex(isName);
  if (start >= 0) return words.slice(/^(pre|non)$/.test(words[start - 1] ?? "") ? start - 1 : start).join("-");
  return folders
    .map((folder) => folder.toLowerCase())
    .findLast((folder) => splitName(folder).length === 1 && isName(folder));
}

export const rankPurpose = ({ purpose }: Origin): number => ORDER.indexOf(purpose);

export const stackFolder = ({ container, file }: Origin): string => dirname(container?.stack ?? file);

/** Whether a client's file is meant for the stack of this server. */
export const belongsTo = (client: Origin, server: Origin): boolean =>
  server.container?.envFiles.includes(client.file) ||
  (client.purpose === server.purpose && client.file.startsWith(join(server.scope, sep)));

/** Whether a client's login is meant for this stack. One such as `.env.customer` may be for another server of that name. */
export const knowsLogin = (client: Origin, server: Origin): boolean =>
  server.container?.envFiles.includes(client.file) ||
  (belongsTo(client, server) && [...CLIENT_VARIANTS, server.variant].includes(client.variant));

export const withStacks = (origin: Origin, containers: readonly Origin[]): Origin =>
  origin.container
    ? origin
    : { ...origin, stackScopes: containers.filter((one) => belongsTo(origin, one)).map(({ scope }) => scope) };

const isNearest = (server: Origin, { stackScopes = [] }: Origin): boolean =>
  stackScopes.every((scope) => scope.length <= server.scope.length);

/** Whether a password of one source also holds for the same address in another. Two stacks can publish the same port. */
export function sharesLogin(giver: Origin, taker: Origin): boolean {
  if (isUnused(giver) && !isUnused(taker)) return false;
  if (giver.container) return !taker.container && belongsTo(taker, giver) && isNearest(giver, taker);
  if (giver.isTemplate && !taker.isTemplate) return false;
  return taker.container
    ? knowsLogin(giver, taker) && isNearest(taker, giver)
    : giver.purpose === taker.purpose && giver.scope === taker.scope;
}
