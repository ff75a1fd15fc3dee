import { execFile } from "node:child_process";
import { existsSync, mkdirSync, renameSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { oneAtATime } from "../servers/start-lock";

const SOURCES = ["src/kerberos.cc", "src/unix/base64.cc", "src/unix/kerberos_gss.cc", "src/unix/kerberos_unix.cc"];

/**
 * Compiles the workbench's `kerberos` module once; desktop builds come with the binary. The install script and node-gyp
 * would both download from outside the registry, so this calls the compiler as binding.gyp describes.
 * @param node an executable whose installation has Node's headers
 */
export async function compileKerberos(appRoot: string, node: string): Promise<void> {
  const folder = join(appRoot, "node_modules", "kerberos");
  const binary = join(folder, "build", "Release", "kerberos.node");
  if (!existsSync(join(folder, "binding.gyp")) || existsSync(binary)) return;
  await oneAtATime(join(folder, "build"), async () => {
    if (existsSync(binary)) return;
    mkdirSync(dirname(binary), { recursive: true });
    const addonApi = dirname(createRequire(join(folder, "package.json")).resolve("node-addon-api"));
    const args = [
      ...["-std=c++17", "-shared", "-fPIC", "-DKERBEROS_USE_RTLD=1", "-DNODE_GYP_MODULE_NAME=kerberos"],
      ...(process.platform === "darwin" ? ["-undefined", "dynamic_lookup"] : []),
      ...["-I", addonApi, "-I", join(dirname(node), "..", "include", "node")],
      ...[...SOURCES, "-ldl", "-o", `${binary}.partial`],
    ];
    await promisify(execFile)("g++", args, { cwd: folder });
    renameSync(`${binary}.partial`, binary);
  });
}
