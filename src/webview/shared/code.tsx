import { useMemo } from "preact/hooks";
import { visibleLines } from "./text";

/** Each token is an element, and too many of them make the page slow. */
const MAX_COLORED_LENGTH = 50_000;

/** With one group, `split` puts the tokens at the odd indexes. */
const TOKEN = /("(?:[^"\\\n]|\\.)*"\s*:?|-?\d[\d.eE+-]*|true|false|null)/;

function classifyToken(token: string): string {
  if (token.startsWith('"')) return token.endsWith(":") ? "json-name" : "json-string";
  return /^[tfn]/.test(token) ? "json-keyword" : "json-number";
}

/** A text of many lines. JSON is colored; the text is never read as HTML. */
export function Code({ code, isJson = false }: { readonly code: string; readonly isJson?: boolean }) {
  const content = useMemo(() => {
    const text = visibleLines(code);
    if (!isJson || text.length > MAX_COLORED_LENGTH) return text;
    return text.split(TOKEN).map((part, at) =>
      at % 2 ? (
        <span key={`${at + 1}`} class={classifyToken(part)}>
          {part}
        </span>
      ) : (
        part
      ),
    );
  }, [code, isJson]);
  return <pre class="code">{content}</pre>;
}
