// Assembles each NAME.wat in src/ into NAME.wasm.json beside it, which git ignores. The output is JSON because every
// bundler and loader can import that without a plugin.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, renameSync, watchFile, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const SRC = fileURLToPath(new URL("../src", import.meta.url));

const listSources = (folder) =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return listSources(join(folder, entry.name));
    return entry.name.endsWith(".wat") ? [join(folder, entry.name)] : [];
  });

/** Assembles the kernels whose source has changed. Throws wabt's message, with file and line, if one is invalid. */
export async function assembleKernels() {
  for (const file of listSources(SRC)) await assemble(file);
}

/** Assembles a kernel whenever it is saved. The bundlers then notice the new output. */
export function watchKernels() {
  for (const file of listSources(SRC))
    watchFile(file, { interval: 500 }, () => assemble(file).catch((error) => console.error(error.message)));
}

async function assemble(file) {
  const source = readFileSync(file, "utf8");
  const sourceHash = createHash("sha256").update(source).digest("hex");
  const output = file.replace(/\.wat$/, ".wasm.json");
  if (existsSync(output) && readFileSync(output, "utf8").includes(sourceHash)) return;

  const { default: loadWabt } = await import("wabt");
  const parsed = (await loadWabt()).parseWat(file, source);
  parsed.validate();
  const base64 = Buffer.from(parsed.toBinary({}).buffer).toString("base64");
  // Another process may be reading the output, so it is replaced in one step.
  const draft = `${output}.${process.pid}`;
  writeFileSync(draft, JSON.stringify({ sourceHash, base64 }));
  renameSync(draft, output);
}
