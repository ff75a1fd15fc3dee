// The stack traces of Java, Python, JavaScript and .NET.

const MAX_LINE_LENGTH = 1_000;
const CAUSED_BY = "\nCaused by: ";
const PYTHON_START = "Traceback (most recent call last):";

/** The line of a stack trace that has the original exception, without its package; of other text, the first line. */
export function findRootCause(trace: string): string {
  const line = (/\S.*/.exec(trace.slice(findCauseStart(trace)))?.[0] ?? "").slice(0, MAX_LINE_LENGTH);
  return line.replace(/^(?:[a-z]\w*\.)+(?=[A-Z][\w$]*(?::|$))/, "").trim();
}

function findCauseStart(trace: string): number {
  for (const prefix of [CAUSED_BY, " ---> "]) {
    const at = trace.lastIndexOf(prefix);
    if (at >= 0) return at + prefix.length;
  }
  // Python prints the cause first, and each exception after its frames.
  const start = trace.indexOf(PYTHON_START);
  return start < 0 ? 0 : start + Math.max(0, trace.slice(start).search(/\n\S/));
}

export const namesException = (line: string): boolean => /[a-zA-Z](?:Error|Exception)\b|^Error: /.test(line);
