import { execFileSync, spawnSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { java, onPath } from "../../scripts/programs.mjs";

/** The shell scripts that run inside images. */
export const SCRIPTS = join(__dirname, "scripts");

const LOADER_CACHE = "/etc/ld.so.cache";
/** What a shell script expects of a small distribution. */
const UTILITIES =
  "cat chmod cp date dd env grep head hostname id ls mkdir mv rm sed sleep tail touch tr uname wc".split(" ");
/** The parts of a JDK that no server needs: sources, the compiler's data, and what draws or plays. */
const UNUSED_JAVA_FILES = /^(src\.zip|ct\.sym|classes_nocoops\.jsa|lib(awt|font|harfbuzz|jawt|jsound|lcms|splash).*)$/;
const UNUSED_PYTHON_FILES = /^(test|site-packages|dist-packages|idlelib|tkinter|ensurepip|config-.*|.*\.opt-\d\.pyc)$/;

/** The file system of an image, which is put together in a folder from this machine's programs. */
export class ImageRoot {
  constructor(private readonly folder: string) {
    for (const name of ["bin", "lib", "lib64"]) {
      mkdirSync(join(folder, "usr", name), { recursive: true });
      this.link(`/${name}`, `usr/${name}`);
    }
    for (const name of ["data", "tmp"]) mkdirSync(join(folder, name));
    chmodSync(join(folder, "tmp"), 0o1777);
    chmodSync(folder, 0o755);
    this.write("/etc/passwd", "root:x:0:0:root:/tmp:/bin/sh\n");
    this.write("/etc/group", "root:x:0:\n");
  }

  /** Adds programs of this machine with their libraries. They keep their paths, since some find libraries from there. */
  addPrograms(...names: readonly string[]): void {
    const files = names.map((name) => {
      const file = findExecutable(name);
      this.copy(file, file);
      this.link(`/usr/bin/${name}`, file);
      return file;
    });
    this.addLibrariesOf(files);
  }

  /** Adds sh, nc and the other commands of BusyBox, as Alpine has them. */
  addBusyBox(): void {
    this.addPrograms("busybox");
    const commands = execFileSync("busybox", ["--list"], { encoding: "utf8" }).trim().split("\n");
    for (const name of commands) this.link(`/usr/bin/${name}`, "busybox");
  }

  /** Adds bash, dash as sh, and GNU's utilities. BusyBox's sh would not do: it can run nc even without a link to it. */
  addGnuShells(): void {
    this.addPrograms("bash", "dash", ...UTILITIES);
    this.link("/usr/bin/sh", "dash");
  }

  addJava(): void {
    const { stderr } = spawnSync(java(), ["-XshowSettings:properties", "-version"], { encoding: "utf8" });
    const home = /java\.home = (.+)/.exec(stderr)?.[1];
    if (!home) throw new Error(`Java does not tell its folder: ${stderr}`);
    const launcher = join(home, "bin", "java");
    const files = [launcher, ...["conf", "lib"].flatMap((name) => listFiles(join(home, name), UNUSED_JAVA_FILES))];
    for (const file of files) this.copy(file, file);
    this.link("/usr/bin/java", launcher);
    this.addLibrariesOf(files.filter((file) => file === launcher || file.endsWith(".so")));
  }

  /** Adds the interpreter and its standard library, without its tests and its installed packages. */
  addPython(command: string): void {
    const script = "import sys, sysconfig; print(sys.executable); print(sysconfig.get_path('stdlib'))";
    const [executable = "", library = ""] = execFileSync(command, ["-c", script], { encoding: "utf8" }).split("\n");
    const interpreter = realpathSync(executable);
    const files = [interpreter, ...listFiles(realpathSync(library), UNUSED_PYTHON_FILES)];
    for (const file of files) this.copy(file, file);
    for (const name of ["python", "python3"]) this.link(`/usr/bin/${name}`, interpreter);
    this.addLibrariesOf(files.filter((file) => file === interpreter || file.endsWith(".so")));
  }

  /** Adds a folder of packages with the libraries that their native parts need. */
  addPackages(source: string, path: string): void {
    const files = listFiles(source, /^\.bin$/);
    for (const file of files) this.copy(file, join(path, relative(source, file)));
    this.addLibrariesOf(
      files.filter((file) => file.endsWith(".so")),
      source,
    );
  }

  addJars(source: string, path: string): void {
    for (const name of readdirSync(source)) this.copy(join(source, name), join(path, name));
  }

  /** Adds a file of `SCRIPTS`. */
  addScript(name: string, path: string): void {
    this.write(path, readFileSync(join(SCRIPTS, name), "utf8"));
  }

  /** Writes a file, which is executable if it begins with `#!`. */
  write(path: string, content: string): void {
    writeFileSync(this.prepare(path), content, { mode: content.startsWith("#!") ? 0o755 : 0o644 });
  }

  /** Does nothing if the image has that path already. */
  link(path: string, target: string): void {
    try {
      symlinkSync(target, this.prepare(path));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }

  /** @param own A folder whose libraries the image has already. */
  private addLibrariesOf(files: readonly string[], own?: string): void {
    // ldd fails for a static program, but still lists the libraries of the others.
    const { stdout } = spawnSync("ldd", files, { encoding: "utf8" });
    for (const library of new Set(stdout.match(/(?<=^\t(\S+ => )?)\/.*(?= \(0x)/gm)))
      if (!own || !library.startsWith(own)) this.copy(library, library);
    // Only the cache leads to a library outside the usual folders, such as that of a newer GCC.
    if (existsSync(LOADER_CACHE)) this.copy(LOADER_CACHE, LOADER_CACHE);
  }

  private copy(source: string, path: string): void {
    const target = this.prepare(path);
    if (!existsSync(target)) copyFileSync(source, target);
  }

  /** Creates the parent of a path of the image, and returns the path on this machine. */
  private prepare(path: string): string {
    const target = join(this.folder, path);
    mkdirSync(dirname(target), { recursive: true });
    return target;
  }
}

/** The binary behind a command. A program that the set-up has fetched is on the PATH as a launcher script. */
function findExecutable(name: string): string {
  const command = onPath(name);
  if (!command) throw new Error(`An image needs ${name}, which is not on the PATH.`);
  const launched = /^#!\/bin\/sh\n(?:export .*\n)*exec '(.+)' "\$@"\n$/.exec(readFileSync(command, "utf8"))?.[1];
  return realpathSync(launched ?? command);
}

/** Follows links, because Debian keeps Java's settings in /etc. Some of its links lead nowhere. */
function listFiles(folder: string, unused: RegExp): string[] {
  return readdirSync(folder)
    .filter((name) => !unused.test(name))
    .map((name) => join(folder, name))
    .filter((path) => existsSync(path))
    .flatMap((path) => (statSync(path).isDirectory() ? listFiles(path, unused) : path));
}
