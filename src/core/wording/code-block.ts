/**
 * Markdown that shows any text as it is. VS Code's `appendCodeblock` overlooks an indented fence, after which a value
 * could add images and links.
 */
export function formatCodeBlock(content: string, language: string): string {
  const longest = content.match(/`+/g)?.reduce((most, run) => Math.max(most, run.length), 0) ?? 0;
  const fence = "`".repeat(Math.max(3, longest + 1));
  return `\n${fence}${language}\n${content}\n${fence}\n`;
}
