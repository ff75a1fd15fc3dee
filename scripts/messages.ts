// Finds every sentence that is shown to a person: `text("…")`, `plural(n, "…", "…")`, `l10n.t("…")`, `translate("…")`,
// and how a lock was recognised (`shape("…")`, `guess("…")`) in src/.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const LITERAL = /("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*')/.source;
const CALL = new RegExp(
  String.raw`(?:inSense\(\s*"(\w+)",\s*)?\b(?:text|l10n\.t|translate|shape|guess)\(\s*${LITERAL}`,
  "g",
);
/** The first two literals in a row. The definition and the example in its comment are no calls. */
const PLURAL = new RegExp(String.raw`(?<!function |\x60)\bplural\([^;]+?,\s*${LITERAL},\s*${LITERAL}`, "g");

export function messages(folder: string): string[] {
  const found = new Set<string>();
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || !entry.name.endsWith(".ts")) continue;
    const code = readFileSync(join(entry.parentPath, entry.name), "utf8");
    for (const [, sense, literal = ""] of code.matchAll(CALL)) found.add(unquote(literal) + (sense ? `/${sense}` : ""));
    for (const [, one = "", other = ""] of code.matchAll(PLURAL)) found.add(unquote(one)).add(unquote(other));
  }
  return [...found].sort();
}

function unquote(literal: string): string {
  const inner = literal.slice(1, -1);
  return JSON.parse(`"${inner.replace(/\\'/g, "'").replace(/(?<!\\)"/g, '\\"')}"`);
}

if (require.main === module) {
  const top = join(__dirname, "..");
  const known: Record<string, string> = JSON.parse(readFileSync(join(top, "l10n/bundle.l10n.zh-cn.json"), "utf8"));
  const missing = messages(join(top, "src")).filter((message) => !(message in known));
  process.stdout.write(`${JSON.stringify(missing, undefined, 2)}\n`);
}
