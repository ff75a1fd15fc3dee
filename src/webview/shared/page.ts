/** What the page of a panel is made of. */
interface PageParts {
  /** The content of dist/panel.js. esbuild has escaped each `</script` in it. */
  readonly script: string;
  /** The content of dist/panel.css. */
  readonly style: string;
  /** unguessable, new for each page */
  readonly nonce: string;
  /** BCP 47 */
  readonly locale: string;
  readonly title: string;
}

/**
 * The HTML page of every panel. Its content security policy allows only this script and this style sheet. They are
 * part of the page, because a webview requests each file through a service worker and the workbench, which delays it.
 */
export function page({ script, style, nonce, locale, title }: PageParts): string {
  const policy = `default-src 'none'; style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}';`;
  return `<!DOCTYPE html>
<html lang="${escaped(locale)}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${escaped(policy)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escaped(title)}</title>
<style nonce="${escaped(nonce)}">${style}</style>
</head>
<body>
<div id="panel"></div>
<script nonce="${escaped(nonce)}">${script}</script>
</body>
</html>
`;
}

const ENTITIES: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };
const escaped = (text: string): string => text.replace(/[&<>"]/g, (character) => ENTITIES[character] ?? "");
