/** Escapes of Java and Python, such as `\A`, that JavaScript without the flag `u` would take for plain letters. */
const FOREIGN_SYNTAX = /\\[AaEeGHhNPpQRXZz]|&&|\[:/;

/**
 * Compiles what the validators of Java and Python accept, such as `\-` and `[\w-.]`, which the flag `u` alone rejects.
 * Returns undefined for a pattern that JavaScript cannot compile with the same meaning.
 */
export const compilePattern = (source: string): RegExp | undefined =>
  tryCompile(source.replace(/\\([\s\S])/g, escapeInHex), "u") ??
  (FOREIGN_SYNTAX.test(source) ? undefined : tryCompile(source, ""));

function tryCompile(pattern: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(pattern, flags);
  } catch {
    return undefined;
  }
}

/** With the flag `u`, only punctuation that has a meaning may follow a backslash. */
const escapeInHex = (sequence: string, character: string): string =>
  /[ -/:-@[-`{-~]/.test(character) ? `\\x${character.charCodeAt(0).toString(16)}` : sequence;
