import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { GENERATED_PARTS, withGeneratedPart } from "../scripts/manual/generated-pages";
import { median } from "./bench/figures";
import { readFigures } from "./bench/matrix/saved-figures";
import { filesEnding } from "./support/files";

const top = join(__dirname, "..");
const manual = filesEnding(join(top, "docs"), ".md");
const pages = [
  ...readdirSync(top)
    .filter((name) => name.endsWith(".md"))
    .map((name) => join(top, name)),
  ...manual,
  ...["releases", "src", "dev/demo", "examples"].flatMap((folder) => filesEnding(join(top, folder), ".md")),
  join(top, "dev/README.md"),
];
const read = (file: string) => readFileSync(file, "utf8");
const removeCode = (page: string) => page.replace(/```.*?```|`[^`\n]*`/gs, "");

const links = pages.flatMap((page) =>
  [...removeCode(read(page)).matchAll(/\]\((?!https?:)([^\s#)]*)(?:#([^\s)]+))?\)/g)].map(([, path, anchor]) => ({
    page,
    target: path ? join(dirname(page), path) : page,
    anchor,
  })),
);

const anchorsOf = (file: string) =>
  [...read(file).matchAll(/^#+ (.*)/gm)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replace(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );

describe("the manual", () => {
  it("has no broken link", () => {
    assert.deepEqual(
      links.filter(({ target, anchor }) => !existsSync(target) || (anchor && !anchorsOf(target).includes(anchor))),
      [],
    );
  });

  it("links to each of its pages", () => {
    assert.deepEqual(
      manual.filter((file) => !links.some(({ page, target }) => target === file && page !== file)),
      [],
    );
  });

  for (const part of GENERATED_PARTS) {
    it(`says in ${part.page} what the code declares (npm run manifest writes it)`, () => {
      const content = read(join(top, part.page));
      assert.equal(content, withGeneratedPart(content, part));
    });
  }

  it("has the median and the worst ratio of the matrix's saved figures, also in the README", () => {
    const ratios = readFigures().map(({ cpuRatio }) => Number(cpuRatio));
    const [middle, worst] = [median(ratios), Math.max(...ratios)].map((ratio) => ratio.toFixed(1));
    const sentence = new RegExp(`In ${ratios.length} comparisons,[^*]*\\*\\*${middle}\\b[^,]*,[^*]*\\*\\*${worst}\\b`);
    for (const page of ["README.md", "docs/contributing/performance.md"]) assert.match(read(join(top, page)), sentence);
  });

  it("has every setting, with its default, in the table of settings", () => {
    const { contributes } = JSON.parse(read(join(top, "package.json")));
    const groups: { properties: Record<string, { default: unknown }> }[] = contributes.configuration;
    const settings = groups.flatMap(({ properties }) => Object.entries(properties));
    const [, table = ""] = read(join(top, "docs/reference/settings.md")).split(/^## Settings$/m);
    const rows = [...table.matchAll(/^\| `([\w.]+)` \|.+\| `(.+)` \|$/gm)];
    assert.deepEqual(
      Object.fromEntries(rows.map(([, name, value]) => [`clusterObserver.${name}`, value])),
      Object.fromEntries(settings.map(([name, setting]) => [name, JSON.stringify(setting.default)])),
    );
  });
});

describe("the pages about the code", () => {
  const files = ["src", "test", "dev", "scripts"].flatMap((folder) => filesEnding(join(top, folder), ".ts"));
  const paths = files.map((file) => file.replaceAll(sep, "/"));
  // The README of MongoDB's client also names a file of the official driver.
  const readmes = filesEnding(join(top, "src"), "README.md")
    .filter((file) => !file.endsWith(join("mongodb/client/README.md")))
    .map((file) => relative(top, file));

  for (const page of ["ARCHITECTURE.md", "docs/contributing/extending.md", "dev/README.md", ...readmes]) {
    it(`name only files that exist in ${page}`, () => {
      const named = [...read(join(top, page)).matchAll(/`([\w./-]+\.ts)`/g)].map(([, path]) => `/${path}`);
      assert.ok(named.length > 0);
      assert.deepEqual(
        named.filter((ending) => !paths.some((path) => path.endsWith(ending))),
        [],
      );
    });
  }
});
