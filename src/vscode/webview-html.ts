import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { env, Uri } from "vscode";
import { page } from "../webview/shared/page";

/** A page loads no files. */
export const WEBVIEW_OPTIONS = { enableScripts: true, enableForms: false, localResourceRoots: [] };

/** The HTML with one of the webview bundles from the folder of the installed extension. */
export function webviewHtml(extension: Uri, bundle: "panel" | "data", title: string): string {
  const read = (file: string) => readFileSync(Uri.joinPath(extension, "dist", file).fsPath, "utf8");
  return page({
    // With a name of its own, the script has its own lines in a stack, and not those of the page.
    script: `${read(`${bundle}.js`)}\n//# sourceURL=dist/${bundle}.js`,
    style: read(`${bundle}.css`),
    // Each page has its own nonce, which other pages cannot know.
    nonce: randomBytes(24).toString("base64url"),
    locale: env.language,
    title,
  });
}
