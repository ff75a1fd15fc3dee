import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify, stripVTControlCharacters } from "node:util";
import { encodeTrustStore, readTrustedCertificates, TRUST_STORE_PASSWORD } from "../../scripts/setup/trust-store.mjs";
import { oneAtATime } from "./start-lock";

const run = promisify(execFile);

const HUGE_PAGES_FILE = "/sys/kernel/mm/transparent_hugepage/enabled";
/** Whether Linux gives huge pages only on request. Elsewhere, Java refuses the option, warns of it or does not need it. */
const MAY_REQUEST_HUGE_PAGES =
  existsSync(HUGE_PAGES_FILE) && readFileSync(HUGE_PAGES_FILE, "utf8").includes("[madvise]");

/**
 * Options for Maven and for what it fetches: these programs spend most of their time on starting. Verifying the
 * bytecode of released jars is a quarter of a Kafka broker's start.
 */
export const QUICK_JVM: readonly string[] = [
  "-XX:+UseSerialGC",
  "-XX:TieredStopAtLevel=1",
  // The default of 21 MB causes several full collections while classes load.
  "-XX:MetaspaceSize=128m",
  "-XX:+UnlockDiagnosticVMOptions",
  "-XX:-BytecodeVerificationRemote",
  ...(MAY_REQUEST_HUGE_PAGES ? ["-XX:+UseTransparentHugePages"] : []),
];

/** `groupId:artifactId:version` */
export type Coordinate = `${string}:${string}:${string}`;

export interface Library {
  /** the name of the folder; it must contain the version, so that an upgrade downloads again */
  readonly name: string;
  readonly artifacts: readonly Coordinate[];
  /** download only these jars, without their dependencies */
  readonly bare?: boolean;
  /** type and classifier of artifacts that are archives, which are unpacked */
  readonly archive?: { readonly type: string; readonly classifier: string };
}

/**
 * Downloads jars with their dependencies from Maven Central into `<base>/<name>`, once.
 * The folder appears only when it is complete. Returns its path; the class path is `<path>/*`.
 */
export async function fetchLibrary(base: string, library: Library): Promise<string> {
  const target = join(base, library.name);
  if (existsSync(target)) return target;
  return oneAtATime(join(base, ".claims", library.name), () => fetchInto(target, base, library));
}

async function fetchInto(target: string, base: string, library: Library): Promise<string> {
  if (existsSync(target)) return target;
  const work = join(base, `.${library.name}.${process.pid}`);
  mkdirSync(work, { recursive: true });
  try {
    writeFileSync(join(work, "pom.xml"), pom(library));
    await maven(work, [
      // Not quiet: the cause of a failed plugin download is only a warning.
      "-B",
      library.archive ? "dependency:unpack-dependencies" : "dependency:copy-dependencies",
      "-DincludeScope=runtime",
      "-DoutputDirectory=jars",
    ]);
    renameSync(join(work, "jars"), target);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return target;
}

/** Java's words for a certificate that leads to no trusted authority, and for an empty trust store. */
const UNTRUSTED = /PKIX path building failed|unable to find valid certification path|trustAnchors parameter/;

/** If Java does not trust the repository, tries again with the authorities that this machine trusts. */
async function maven(cwd: string, args: readonly string[]): Promise<void> {
  const options = process.env.MAVEN_OPTS ?? QUICK_JVM.join(" ");
  const hasOwnStore = options.includes("javax.net.ssl.trustStore=");
  let failure = await runMaven(cwd, args, options);
  if (failure && UNTRUSTED.test(failure) && !hasOwnStore) {
    writeFileSync(join(cwd, "trust.jks"), encodeTrustStore(readTrustedCertificates()));
    // Maven splits its options at spaces, so the path is relative.
    const store = ["trustStore=trust.jks", "trustStoreType=JKS", `trustStorePassword=${TRUST_STORE_PASSWORD}`];
    const trusting = [options, ...store.map((property) => `-Djavax.net.ssl.${property}`)].join(" ");
    // Without -U, Maven remembers the failed downloads.
    failure = await runMaven(cwd, ["-U", ...args], trusting);
  }
  if (!failure) return;
  if (UNTRUSTED.test(failure)) {
    const fix = hasOwnStore
      ? "Add the authority to the trust store that MAVEN_OPTS names, or remove that option."
      : "Set NODE_EXTRA_CA_CERTS to the authority's PEM file, and run this again.";
    throw new Error(
      `Maven does not trust the certificate of its repository: a proxy or mirror probably uses a private certificate authority. ${fix}`,
    );
  }
  const errors = failure.split("\n").filter((line) => /^\[(ERROR\] *\S|WARNING\].*transfer)/.test(line));
  throw new Error(`Maven could not fetch the jars:\n${errors.slice(0, 5).join("\n") || failure}`);
}

/** Returns the output if Maven fails. */
async function runMaven(cwd: string, args: readonly string[], options: string): Promise<string | undefined> {
  // On Windows, Maven is a batch file, which only a shell can run. No argument has a path, so none needs quotes.
  const shell = process.platform === "win32";
  const env = { ...process.env, MAVEN_OPTS: options };
  const fetching = run("mvn", args, { cwd, shell, env, maxBuffer: 64 * 1024 * 1024 });
  const end = () => fetching.child.kill();
  process.once("exit", end);
  try {
    await fetching;
    return undefined;
  } catch (cause) {
    const error = cause as NodeJS.ErrnoException & { stdout?: string };
    if (error.code === "ENOENT") {
      throw new Error(
        "Maven is missing: it fetches Kafka and HDFS. Install it (Debian: apt install maven, macOS: brew install maven) and run this again.",
      );
    }
    // Debian's Maven begins its output with a color code, even in batch mode.
    return stripVTControlCharacters(`${error.stdout ?? ""}\n${error.message}`);
  } finally {
    process.off("exit", end);
  }
}

const NOTHING_ELSE = "<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>";

function pom({ name, artifacts, bare, archive }: Library): string {
  const form = archive ? `<type>${archive.type}</type><classifier>${archive.classifier}</classifier>` : "";
  const dependency = (coordinate: Coordinate) => {
    const [group, artifact, version] = coordinate.split(":");
    return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version>${form}${bare ? NOTHING_ELSE : ""}</dependency>`;
  };
  return `<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
<groupId>cluster-observer</groupId><artifactId>${name}</artifactId><version>1</version><packaging>pom</packaging>
<dependencies>${artifacts.map(dependency).join("\n")}</dependencies></project>
`;
}
