const TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s"{}[\],:]+/g;

interface Token {
  readonly text: string;
  readonly begin: number;
  readonly end: number;
}

/**
 * The innermost value at an offset in a JSON text: a string without quotes and escapes, anything else as written. At
 * the name of a field, it is the field's value. It is undefined if there is none.
 */
export function valueAt(json: string, offset: number): string | undefined {
  const open: Token[] = [];
  let name: Token | undefined;
  let before: Token | undefined;
  let isNamed = false;
  for (const match of json.matchAll(TOKEN)) {
    const token = { text: match[0], begin: match.index, end: match.index + match[0].length };
    const isInside = token.begin <= offset && offset <= token.end;
    if (token.text === ":") {
      // The offset is in the name of a field, whose value follows.
      isNamed = before !== undefined && before === name;
    } else if (token.text === "{" || token.text === "[") {
      if (isNamed) return sliceContainer(json, token.begin);
      open.push(token);
    } else if (token.text === "}" || token.text === "]") {
      const opening = open.pop();
      if (opening && opening.begin <= offset && offset <= token.end) return json.slice(opening.begin, token.end);
    } else if (token.text !== ",") {
      if (isNamed) return unquote(token.text);
      if (isInside) {
        if (!/^\s*:/.test(json.slice(token.end, token.end + 10))) return unquote(token.text);
        name = token;
      }
    }
    before = token;
  }
  return undefined;
}

/** An object or a list from its first character to its last. */
function sliceContainer(json: string, begin: number): string | undefined {
  let depth = 0;
  for (const { 0: token, index } of json.slice(begin).matchAll(TOKEN)) {
    if (token === "{" || token === "[") depth++;
    if ((token === "}" || token === "]") && --depth === 0) return json.slice(begin, begin + index + 1);
  }
  return undefined;
}

function unquote(token: string): string {
  try {
    const value: unknown = JSON.parse(token);
    return typeof value === "string" ? value : token;
  } catch {
    return token;
  }
}
