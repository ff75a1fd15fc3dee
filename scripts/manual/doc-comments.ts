interface DocComment {
  /** The comment as one line, with its tags. */
  readonly content: string;
  /** The line of code that follows the comment. */
  readonly declaration: string;
}

export function listDocComments(source: string): DocComment[] {
  return [...source.matchAll(/^ *\/\*\*(.*?)\*\/\s*([^\r\n]*)/gms)].map(([, content = "", declaration = ""]) => ({
    content: content.replace(/\s*\n\s*\*?\s*/g, " ").trim(),
    declaration,
  }));
}
