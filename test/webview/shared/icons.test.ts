import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const SRC = join(__dirname, "../../../src");
const read = (file: string) => readFileSync(join(SRC, file), "utf8");

/** Where code names an icon: in a property, an attribute, a table `ICONS`, or as the last argument of `action`. */
const USES =
  /\bicon(?:: |=)(?!\()(?:\{ name: )?("[^"]*"|[^,}\n]*)|<Icon name=("[^"]*"|\{[^}]*)|\bICONS\b.* = \{([^}]*)|\baction\(.*?\), ("[^"]*")\)/g;

describe("the icons of pages", () => {
  it("are all listed for the build", () => {
    const listed: { names: string[]; aliases: object } = JSON.parse(read("webview/shared/icons.json"));
    const sources = readdirSync(SRC, { recursive: true, encoding: "utf8" })
      .filter((file) => /^(webview|vscode.(panels|checkpoints)|systems)\b.*\.tsx?$/.test(file))
      .map((file) => ({ file, code: read(file) }))
      .filter(({ file, code }) => !file.startsWith("systems") || /\b(PlaceOffer|PageEdit|TabOffer)\b/.test(code));
    const used = sources.flatMap(({ file, code }) =>
      [...code.matchAll(USES)]
        .flatMap((use) => [
          ...use
            .slice(1)
            .join("")
            .matchAll(/(?<!== )"([a-z-]+)"/g),
        ])
        .map(([, name = ""]) => ({ file, name })),
    );
    assert.ok(used.length > 100);
    assert.deepEqual(
      used.filter(({ name }) => !listed.names.includes(name) && !(name in listed.aliases)),
      [],
    );
  });
});
