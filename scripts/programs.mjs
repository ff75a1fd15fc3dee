// The programs that this project needs in addition to Node, and what installs them. Plain Node: nothing is installed yet.
//   node scripts/programs.mjs --install   installs those that the tests need and that are missing: on Debian, as root
import { spawnSync } from "node:child_process";
import { accessSync, constants, existsSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const OLDEST_JAVA = 17;
const OLDEST_REDIS = 7;

/**
 * @typedef {object} Program
 * @property {string} name
 * @property {() => string | undefined} look why what is there will not do, or an empty text where nothing is there
 * @property {string} debian names of packages
 * @property {string} brew
 */

/** @type {Program[]} */
const FOR_CLUSTER = [
  { name: `Java ${OLDEST_JAVA} or newer`, look: javaProblem, debian: "default-jre-headless", brew: "temurin" },
  { name: "Maven", look: absent("mvn"), debian: "maven", brew: "maven" },
];

/** @type {Program[]} */
const FOR_SERVER_TESTS = [
  ...FOR_CLUSTER,
  {
    name: `redis-server and redis-cli ${OLDEST_REDIS} or newer`,
    look: redisProblem,
    debian: "redis-server",
    brew: "redis",
  },
  { name: "memcached", look: absent("memcached"), debian: "memcached", brew: "memcached" },
  { name: "RabbitMQ", look: () => (rabbitFolder() ? undefined : ""), debian: "rabbitmq-server", brew: "rabbitmq" },
  { name: "Python 3 with pip", look: pythonProblem, debian: "python3 python3-pip", brew: "python" },
  { name: "openssl", look: absent("openssl"), debian: "openssl", brew: "openssl" },
];

/** @type {Program[]} */
const FOR_ALL_TESTS = [
  ...FOR_SERVER_TESTS,
  { name: "git", look: absent("git"), debian: "git", brew: "git" },
  {
    name: "Chromium or Chrome",
    look: () => (findChromium() ? undefined : ""),
    // The font is for the pictures of the Chinese interface.
    debian: "chromium-headless-shell fonts-wqy-microhei",
    brew: "google-chrome",
  },
];

export const PROGRAMS = { cluster: FOR_CLUSTER, serverTests: FOR_SERVER_TESTS, allTests: FOR_ALL_TESTS };

/**
 * Throws where programs are missing: one message that names all of them, and the one line that installs them.
 * @param {readonly Program[]} programs
 */
export function requirePrograms(programs) {
  const missing = findMissing(programs);
  if (missing.length === 0) return;
  const names = missing.map(({ name, problem }) => `  ${name}${problem && ` (${problem})`}`);
  throw new Error(["Missing on this machine:", ...names, ...installation(missing)].join("\n"));
}

/** @param {readonly Program[]} programs */
const findMissing = (programs) =>
  programs.flatMap(({ look, ...program }) => {
    const problem = look();
    return problem === undefined ? [] : [{ ...program, problem }];
  });

/** @param {readonly { debian: string, brew: string }[]} missing */
function installation(missing) {
  const debian = missing.map((program) => program.debian).join(" ");
  if (onPath("apt-get")) {
    const sudo = process.getuid?.() === 0 ? "" : "sudo ";
    // Where Debian runs services, it starts a Redis on the port that `npm start` uses.
    const service = debian.includes("redis-server") && existsSync("/run/systemd/system");
    const quiet = service ? ` && ${sudo}systemctl disable --now redis-server` : "";
    return [
      "Install with:",
      `  ${sudo}apt-get update && ${sudo}apt-get install -y --no-install-recommends ${debian}${quiet}`,
    ];
  }
  if (onPath("brew")) return ["Install with:", `  brew install ${missing.map(({ brew }) => brew).join(" ")}`];
  return [`Install them with your system's package manager. Their packages in Debian: ${debian}`];
}

/** Installs what the tests need and this machine lacks, without starting any service. */
function installMissing() {
  const missing = findMissing(FOR_ALL_TESTS);
  if (missing.length > 0 && process.getuid?.() === 0 && onPath("apt-get")) {
    const packages = missing.flatMap(({ debian }) => debian.split(" "));
    console.log(`Installing ${packages.join(" ")}`);
    const policy = "/usr/sbin/policy-rc.d";
    const isOurs = !existsSync(policy);
    if (isOurs) writeFileSync(policy, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
    try {
      aptGet("update", "-qq");
      aptGet("install", "-y", "-qq", "--no-install-recommends", ...packages);
    } finally {
      if (isOurs) rmSync(policy);
    }
  }
  requirePrograms(FOR_ALL_TESTS);
}

/** @param {string[]} args */
function aptGet(...args) {
  const env = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };
  const { status } = spawnSync("apt-get", args, { env, stdio: ["ignore", "ignore", "inherit"] });
  if (status !== 0) throw new Error(`apt-get ${args[0]} failed (${status}): see its lines above.`);
}

/**
 * The path of a program on PATH, as it is called there: links are not followed, some programs go by their name.
 * @param {string} name
 */
export function onPath(name) {
  const endings = process.platform === "win32" ? [".exe", ".cmd", ".bat"] : [""];
  const folders = (process.env.PATH ?? "").split(delimiter).filter(Boolean);
  return folders.flatMap((folder) => endings.map((ending) => join(folder, name + ending))).find(isExecutable);
}

/** @param {string} file */
function isExecutable(file) {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** @param {string} name */
function absent(name) {
  return () => (onPath(name) ? undefined : "");
}

/**
 * The folder with RabbitMQ's commands, which need Erlang on PATH. Debian's own commands on PATH only work for root and the
 * user `rabbitmq`.
 */
export function rabbitFolder() {
  const debian = "/usr/lib/rabbitmq/bin";
  if (onPath("erl") && isExecutable(join(debian, "rabbitmq-server"))) return debian;
  const command = onPath("rabbitmq-server");
  return command && dirname(command);
}

/** The command that runs Java. */
export const java = () => (process.env.JAVA_HOME ? join(process.env.JAVA_HOME, "bin", "java") : "java");

function javaProblem() {
  const { error, stderr } = spawnSync(java(), ["-version"], { encoding: "utf8" });
  const home = process.env.JAVA_HOME ? `JAVA_HOME is ${process.env.JAVA_HOME}` : "";
  if (error) return home && `${home}: no Java runs there`;
  const version = javaVersion(stderr);
  if (version === undefined || version >= OLDEST_JAVA) return undefined;
  return [home, `this is ${version}`].filter(Boolean).join(": ");
}

/**
 * The major version in what `java -version` says; undefined where it cannot be read.
 * @param {string} text
 */
export function javaVersion(text) {
  const match = /version "(?:1\.)?(\d+)/.exec(text);
  return match ? Number(match[1]) : undefined;
}

function redisProblem() {
  const server = onPath("redis-server");
  if (!server || !onPath("redis-cli")) return "";
  const version = / v=(\d+)/.exec(spawnSync(server, ["--version"], { encoding: "utf8" }).stdout ?? "")?.[1];
  return version && Number(version) < OLDEST_REDIS ? `this is ${version}` : undefined;
}

/** A venv brings a pip of its own. */
function pythonProblem() {
  const python = onPath("python3") ?? onPath("python");
  if (!python) return "";
  const look = "import sys, importlib.util as u; sys.exit(not (u.find_spec('pip') or u.find_spec('ensurepip')))";
  return spawnSync(python, ["-c", look]).status === 0 ? undefined : "pip is missing";
}

/** The headless shell comes first: without the parts of a window, it needs less of the processor. */
const CHROMIUMS = [
  "chromium-headless-shell",
  "chromium",
  "chromium-browser",
  "google-chrome",
  "google-chrome-stable",
  "chrome",
  "microsoft-edge",
];
const MAC_APPLICATIONS = [
  "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
  "/Applications/Chromium.app/Contents/MacOS/Chromium",
  "/Applications/Microsoft Edge.app/Contents/MacOS/Microsoft Edge",
];

/** The executable of a Chromium on this machine: CHROME_PATH, or the first one found. */
export function findChromium() {
  const chosen = process.env.CHROME_PATH;
  if (chosen) return isExecutable(chosen) ? chosen : undefined;
  return CHROMIUMS.map(onPath).find(Boolean) ?? MAC_APPLICATIONS.find(isExecutable);
}

// In a bundle there is no such URL: then it is not the program.
if (import.meta.url && process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  try {
    if (process.argv.includes("--install")) installMissing();
    else requirePrograms(FOR_ALL_TESTS);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exit(1);
  }
}
