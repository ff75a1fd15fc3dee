import { useMemo } from "preact/hooks";
import { findMatches, markMatches } from "./marks";
import { visibleLines } from "./text";

/** Each token is an element, and too many of them make the page slow. */
const MAX_COLORED_LENGTH = 50_000;

/** With one group, `split` puts the tokens at the odd indexes. */
const TOKEN = /("(?:[^"\\\n]|\\.)*"\s*:?|-?\d[\d.eE+-]*|true|false|null)/;

function classifyToken(token: string): string {
  if (token.startsWith('"')) return token.endsWith(":") ? "json-name" : "json-string";
  return /^[tfn]/.test(token) ? "json-keyword" : "json-number";
}

interface CodeProps {
  readonly code: string;
  readonly isJson?: boolean;
  /** the text to highlight */
  readonly highlight?: RegExp;
}

/** A text of many lines. JSON is colored; the text is never read as HTML. */
export function Code({ code, isJson = false, highlight }: CodeProps) {
  const content = useMemo(() => {
    const text = visibleLines(code);
    const matches = findMatches(text, highlight);
    if (!isJson || text.length > MAX_COLORED_LENGTH) return markMatches(text, matches);
    let offset = 0;
    return text.split(TOKEN).map((part, at) => {
      const marked = markMatches(part, matches, offset);
      offset += part.length;
      return at % 2 ? (
        <span key={`${at + 1}`} class={classifyToken(part)}>
          {marked}
        </span>
      ) : (
        marked
      );
    });
  }, [code, isJson, highlight]);
  return <pre class="code">{content}</pre>;
}
