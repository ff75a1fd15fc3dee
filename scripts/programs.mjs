// The programs that this project needs in addition to Node, and how to find them. Plain Node: nothing is installed yet.
import { spawnSync } from "node:child_process";
import { accessSync, constants, existsSync, globSync, statSync } from "node:fs";
import { machine } from "node:os";
import { delimiter, dirname, join } from "node:path";

const OLDEST_JAVA = 17;
const LAST_JAVA_WITH_SECURITY_MANAGER = 23;
const OLDEST_REDIS = 7;

/**
 * @typedef {object} Program
 * @property {string} id
 * @property {string} name
 * @property {() => string | undefined} look why what is there will not do, or an empty text where nothing is there
 * @property {string[]} debian names of packages; `a|b` is the first of them that the release has
 * @property {string} [ubuntuAdvice] what to do on Ubuntu, if it lacks these packages
 * @property {string} brew
 * @property {string} [dnf]
 * @property {string} [pacman]
 * @property {string[]} [unpacked] its commands in the Debian packages, if they run from any folder; `*` is any one folder
 * @property {RegExp} [bundled] dependencies to unpack even if they are installed, because it looks for them beside itself
 * @property {RegExp} [omitted] dependencies not to unpack, because another program provides them
 * @property {{ spec: string, commands: string[] }} [conda] its package in conda-forge
 */

/** @type {readonly Program[]} */
export const PROGRAMS = [
  {
    id: "java",
    name: `Java ${OLDEST_JAVA} or newer`,
    look: javaProblem,
    // The default is Java 11 on Ubuntu 22.04, and Debian 13 has no Java 17.
    debian: ["openjdk-17-jre-headless|openjdk-21-jre-headless|default-jre-headless"],
    brew: "temurin@21",
    dnf: "java-headless",
    pacman: "jdk21-openjdk",
    unpacked: ["usr/lib/jvm/*/bin/java", "usr/lib/jvm/*/bin/keytool"],
    bundled: /^openjdk-/,
    conda: { spec: `openjdk=${OLDEST_JAVA}`, commands: ["java", "keytool"] },
  },
  {
    id: "olderJava",
    name: `Java ${OLDEST_JAVA} to ${LAST_JAVA_WITH_SECURITY_MANAGER}, beside a newer one`,
    look: () => (findOlderJava() ? undefined : ""),
    debian: ["openjdk-17-jre-headless|openjdk-21-jre-headless"],
    brew: "temurin@21",
    pacman: "jdk21-openjdk",
  },
  {
    id: "maven",
    name: "Maven",
    look: absent("mvn"),
    debian: ["maven"],
    brew: "maven",
    dnf: "maven",
    pacman: "maven",
    unpacked: ["usr/share/maven/bin/mvn"],
    bundled: /^lib.*-java$/,
    omitted: /-jre\b/,
    conda: { spec: "maven=3", commands: ["mvn"] },
  },
  {
    id: "redis",
    name: `redis-server and redis-cli ${OLDEST_REDIS} or newer`,
    look: redisProblem,
    debian: ["redis-server", "redis-tools"],
    brew: "redis",
    dnf: "redis",
    pacman: "redis",
    unpacked: ["usr/bin/redis-server", "usr/bin/redis-cli"],
    conda: { spec: `redis-server=${OLDEST_REDIS}`, commands: ["redis-server", "redis-cli"] },
  },
  {
    id: "twemproxy",
    name: "twemproxy",
    look: () => (onPath("nutcracker") ? undefined : ""),
    debian: ["nutcracker"],
    brew: "nutcracker",
    unpacked: ["usr/sbin/nutcracker"],
  },
  {
    id: "memcached",
    name: "memcached",
    look: absent("memcached"),
    debian: ["memcached"],
    brew: "memcached",
    unpacked: ["usr/bin/memcached"],
  },
  {
    id: "rabbitmq",
    name: "RabbitMQ",
    look: () => (rabbitFolder() ? undefined : ""),
    debian: ["rabbitmq-server"],
    brew: "rabbitmq",
    conda: { spec: "rabbitmq-server=4.2.5", commands: ["rabbitmq-server", "rabbitmqctl", "epmd"] },
  },
  {
    id: "python",
    name: "Python 3 with pip",
    look: pythonProblem,
    debian: ["python3", "python3-pip"],
    brew: "python",
    dnf: "python3-pip",
    pacman: "python-pip",
    unpacked: ["usr/bin/python3"],
    bundled: /^(lib)?python3/,
    conda: { spec: "python=3.12", commands: ["python3"] },
  },
  {
    id: "openssl",
    name: "openssl",
    look: absent("openssl"),
    debian: ["openssl"],
    brew: "openssl",
    dnf: "openssl",
    pacman: "openssl",
    conda: { spec: "openssl=3", commands: ["openssl"] },
  },
  {
    id: "sshd",
    name: "OpenSSH's client and server, and nss_wrapper",
    look: () => (onPath("ssh") && onPath("sshd") && findNssWrapper() ? undefined : ""),
    debian: ["openssh-client", "openssh-server", "libnss-wrapper"],
    brew: "openssh",
    unpacked: ["usr/bin/ssh", "usr/bin/ssh-keygen", "usr/bin/ssh-agent", "usr/bin/ssh-add", "usr/sbin/sshd"],
  },
  {
    id: "proxies",
    name: "Tinyproxy and MicroSocks",
    look: absent("tinyproxy", "microsocks"),
    debian: ["tinyproxy-bin", "microsocks"],
    brew: "tinyproxy microsocks",
    unpacked: ["usr/bin/tinyproxy", "usr/bin/microsocks"],
  },
  {
    id: "lsof",
    name: "lsof and ps",
    look: absent("lsof", "ps"),
    debian: ["lsof", "procps"],
    brew: "lsof",
    dnf: "lsof procps-ng",
    pacman: "lsof procps-ng",
    unpacked: ["usr/bin/lsof"],
  },
  {
    id: "kerberos",
    name: "MIT Kerberos with its headers, and a C++ compiler",
    look: absent("krb5kdc", "kadmin.local", "kinit", "krb5-config", "g++"),
    debian: ["krb5-kdc", "krb5-admin-server", "krb5-user", "libkrb5-dev", "g++"],
    brew: "krb5",
  },
  {
    id: "wine",
    name: "Wine",
    look: absent("wine"),
    debian: ["wine", "wine64"],
    brew: "wine-stable",
  },
  {
    id: "runc",
    name: "runc, catatonit, iptables and iproute2",
    look: absentWithHelpers("catatonit", "runc", "iptables", "ip"),
    debian: ["runc", "catatonit", "iptables", "iproute2"],
    brew: "runc",
  },
  {
    id: "podman",
    name: "Podman with Netavark",
    look: absentWithHelpers("podman", "netavark", "aardvark-dns"),
    // Podman only recommends the last two, and would choose crun.
    debian: ["podman", "runc", "netavark", "aardvark-dns"],
    brew: "podman",
  },
  {
    id: "busybox",
    name: "BusyBox",
    look: absent("busybox"),
    debian: ["busybox-static"],
    brew: "busybox",
  },
  {
    id: "git",
    name: "git",
    look: absent("git"),
    debian: ["git"],
    brew: "git",
    conda: { spec: "git", commands: ["git"] },
  },
  {
    id: "chromium",
    name: "Chromium or Chrome",
    look: () => (findChromium() ? undefined : ""),
    // The font is for the pictures of the Chinese interface.
    debian: ["chromium-headless-shell", "chromium-common", "fonts-wqy-microhei"],
    ubuntuAdvice: "Ubuntu has Chromium only as a snap. Install Google Chrome (google.com/chrome), or set CHROME_PATH.",
    brew: "google-chrome",
    dnf: "chromium",
    pacman: "chromium",
    unpacked: ["usr/lib/chromium/chromium-headless-shell"],
  },
];

/** The programs that download and run servers written in Java. */
export const JVM = ["java", "maven"];

/** The conda client of this machine, if it has one. */
export const findConda = () => ["micromamba", "mamba", "conda"].map(onPath).find(Boolean);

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

/** @param {string[]} names */
function absent(...names) {
  return () => (names.every(onPath) ? undefined : "");
}

/** The library that gives a server a hosts file of its own: installed, or unpacked beside sshd's launcher. */
export function findNssWrapper() {
  const library = `usr/lib/${machine()}-linux-gnu/libnss_wrapper.so`;
  return ["/", join(onPath("sshd") ?? "/", "../../root")].map((root) => join(root, library)).find(existsSync);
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

/** A Java for Cassandra, Spark 3 and Hadoop 3.3, which need a security manager: the default one, or else another installed one. */
export function findOlderJava() {
  const installed = globSync(["/usr/lib/jvm/*/bin/java", "/Library/Java/JavaVirtualMachines/*/Contents/Home/bin/java"]);
  for (const command of [java(), ...installed.sort()]) {
    const version = javaVersion(spawnSync(command, ["-version"], { encoding: "utf8" }).stderr ?? "") ?? 0;
    if (version >= OLDEST_JAVA && version <= LAST_JAVA_WITH_SECURITY_MANAGER) return command;
  }
  return undefined;
}

function javaProblem() {
  const { status, stderr } = spawnSync(java(), ["-version"], { encoding: "utf8" });
  const home = process.env.JAVA_HOME ? `JAVA_HOME is ${process.env.JAVA_HOME}` : "";
  // Without a runtime, macOS still has a `java`, which fails.
  if (status !== 0) return home && `${home}: no Java runs there`;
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

/**
 * An engine's helpers are not on the PATH, and after `sudo` the administrator's commands may not be either.
 * @param {string} program
 * @param {string[]} helpers
 */
function absentWithHelpers(program, ...helpers) {
  const folders = ["/usr/sbin", "/usr/lib/podman", "/usr/libexec/podman"];
  const isInstalled = (name) => onPath(name) || folders.some((folder) => isExecutable(join(folder, name)));
  return () => absent(program)() ?? (helpers.every(isInstalled) ? undefined : "");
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
  return CHROMIUMS.map(onPath).find((file) => file && !isSnapStub(file)) ?? MAC_APPLICATIONS.find(isExecutable);
}

/**
 * Whether a file is Ubuntu's `chromium-browser` without the snap that it would start.
 * @param {string} file
 */
const isSnapStub = (file) => file.endsWith("chromium-browser") && spawnSync(file, ["--version"]).status !== 0;
