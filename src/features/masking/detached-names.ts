import { MAX_NAME_WORDS } from "./assignments";
import { MASKED, type Mask } from "./mask";
import { listPrintedColumns } from "./printed-tables";
import { listMatches } from "./spans";

/** Forms in which a field's name is itself a value. The name is the first group. */
const DETACHED_NAMES: readonly RegExp[] = [
  // `{"name": "password", "value": …}` and `<entry key="password">`
  /(?:name|key|field)\\{0,63}["']?\s{0,9}[:=]\s{0,9}\\{0,63}["']([^"']{1,100})["']/gi,
  // `<name>password</name>`
  /<(?:name|key|field)>([^<]{1,100})</gi,
  // `["password", …]`
  /[[(,]\s{0,99}\\{0,63}["']([^"']{1,100})(?=["']\s{0,9},)/g,
  // Binary data that was taken for text, with a length byte before the name: `¤card`
  /(?:(?!\s)\p{Cc}|[¡-¿])([\w-]{3,100})/gu,
  // PHP's `s:8:"password";`
  /s:\d{1,3}:\\{0,63}"([^"]{1,200})";/g,
  // Protocol 0 of Python's pickle: `sVpassword`, and the next opcode in the next line
  /(?:^|\(d)[(a-zNR]{0,40}(?:V|S')([^\n']{1,100})'?\n(?=[pg]\d+\n|[VSIFL(])/gm,
  // One row that is printed downward, by psql's `\x` or as a series of pandas
  /(?:^|")(?:[|│] )?([\w.]{1,100})(?: {1,99}[|│] | {4,99}[^\s:=])/gm,
];
/** The column list of an SQL INSERT. */
const INSERT_COLUMNS = /\(([^()]+)\)\s*values\s*\(/gi;
/** The first two lines of a string, element or parameter. */
const INNER_LINES = /(?:^|["'>=])([^\r\n{}=:<>]{1,2000})\r?\n(?=(.{1,10000}))/g;
const CELL_SEPARATORS = /[,;\t|]/;

/** Whether a text names a masked field whose value cannot be located, as the header of CSV does. */
export function hasDetachedName(text: string, mask: Mask, isUnescaped: boolean): boolean {
  const isHidden = (name: string) => !name.includes(MASKED) && mask.hides(name);
  // A sentence that mentions a password is no name.
  const isName = (cell: string) => /^[^{=]*$/.test(cell) && cell.trim().split(" ").length <= MAX_NAME_WORDS;
  const [, header = ""] = /^\s*(\S.*)[\r\n]+[\s\S]/.exec(text.trim()) ?? [];
  const isInnerHeader = ([, first = "", second = ""]: RegExpExecArray) => {
    const cells = first.split(CELL_SEPARATORS);
    const isRow = cells.length > 1 && cells.at(-1) !== "" && second.split(CELL_SEPARATORS).length >= cells.length;
    return isRow && cells.some((cell) => isName(cell) && isHidden(cell));
  };
  if (text.includes("\n") && listMatches(text, INNER_LINES).some(isInnerHeader)) return true;
  if (text.includes("\n") && listPrintedColumns(text).some((cell) => isName(cell) && isHidden(cell))) return true;
  // The first line of unescaped JSON is more often that of a stack trace.
  if (
    !(isUnescaped && header.includes('"')) &&
    header.split(CELL_SEPARATORS).some((cell) => isName(cell) && !/[:<]/.test(cell) && isHidden(cell))
  )
    return true;
  if (listMatches(text, INSERT_COLUMNS).some(([, columns = ""]) => columns.split(",").some(isHidden))) return true;
  return DETACHED_NAMES.some((form) => listMatches(text, form).some(([, name = ""]) => isName(name) && isHidden(name)));
}
