// The tables of limits, from the constants whose comment has the tag `@limit SECTION | WHAT | LIMIT`.
// In LIMIT, `{count}` is the constant as a number, and `{size}` the constant as bytes.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { listDocComments } from "./doc-comments";
import { formatTable } from "./format-table";

const SOURCE = join(__dirname, "../../src");

const SECTIONS = ["Decoded values", "Schemas", "Data files", "Servers", "Views", "Edits"];

interface Limit {
  readonly section: string;
  readonly what: string;
  readonly limit: string;
}

/** Computes a product of numbers and of the file's other constants. Most limits are not exported, so no import has them. */
function computeConstant(name: string, source: string): number {
  const [, expression] = new RegExp(`^(?:export )?const ${name} = ([\\w *]+);`, "m").exec(source) ?? [];
  if (!expression || expression.includes("**")) throw new Error(`@limit needs a number or a product, unlike ${name}.`);
  return expression
    .split(" * ")
    .map((factor) => (/^\d/.test(factor) ? Number(factor.replaceAll("_", "")) : computeConstant(factor, source)))
    .reduce((product, factor) => product * factor);
}

function formatSize(bytes: number): string {
  if (bytes % 2 ** 30 === 0) return `${bytes / 2 ** 30} GB`;
  if (bytes % 2 ** 20 === 0) return `${bytes / 2 ** 20} MB`;
  return bytes % 1024 === 0 ? `${bytes / 1024} KB` : `${bytes.toLocaleString("en")} bytes`;
}

export function readLimits(source: string): Limit[] {
  return listDocComments(source).flatMap(({ content, declaration }) => {
    const [, tag] = content.split("@limit ");
    if (tag === undefined) return [];
    const [section = "", what = "", template = ""] = tag.split(" | ");
    const [, name] = /\bconst (\w+)/.exec(declaration) ?? [];
    if (!name || !SECTIONS.includes(section) || !/\{(count|size)\}/.test(template))
      throw new Error(`“@limit ${tag}” needs a constant, one of ${SECTIONS.join(", ")}, and {count} or {size}.`);
    const value = computeConstant(name, source);
    const limit = template.replace("{count}", value.toLocaleString("en")).replace("{size}", formatSize(value));
    return { section, what, limit };
  });
}

export function formatLimits(): string {
  const limits = readdirSync(SOURCE, { recursive: true, encoding: "utf8" })
    .filter((file) => /\.tsx?$/.test(file))
    .map((file) => readFileSync(join(SOURCE, file), "utf8"))
    .filter((source) => source.includes("@limit "))
    .flatMap(readLimits)
    .sort((one, other) => one.what.localeCompare(other.what, "en"));
  return SECTIONS.map((title) => {
    const rows = limits.filter(({ section }) => section === title).map(({ what, limit }) => [what, limit]);
    return `### ${title}\n\n${formatTable(["What", "Limit"], rows)}`;
  }).join("\n\n");
}
