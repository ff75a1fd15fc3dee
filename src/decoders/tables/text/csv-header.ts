import type { HeaderEvidence } from "../../table";
import { isFigure, isMissing } from "./cell-types";

type Line = readonly string[];

/** `user_id`, `userId`, `USER_ID` */
const IDENTIFIER = /^([a-z_][A-Za-z0-9_.]*|[A-Z_][A-Z0-9_.]*)$/;
/** `2025`, `2025-03`, `2025-03-31`: the columns of a pivot table */
const PERIOD = /^(19|20)\d\d(-\d\d){0,2}$/;

/** Words that often end the name of a column, and rarely a value. */
const COLUMN_WORDS = new Set(
  `address age amount author brand category city code color comment company country currency customer date department
  description email firstname gender id key label language lastname level location message name note notes number owner
  path phone price product quantity region role sku source state status subject surname tag tags text time timestamp
  title total type url username value version ciudad nom nombre ort stadt ville vorname`.split(/\s+/),
);
const CHINESE_COLUMN =
  /^.{0,4}(姓名|名称|名字|用户名|编号|编码|代码|序号|城市|省份|国家|地区|地址|类型|类别|分类|状态|部门|职位|性别|电话|邮箱|日期|时间|备注|描述|标题|内容|金额|价格|数量)$/;

function isColumnWord(cell: string): boolean {
  const words = cell.split(/[ _]|(?<=[a-z])(?=[A-Z])/, 4);
  return (words.length < 4 && COLUMN_WORDS.has(words.at(-1)?.toLowerCase() ?? "")) || CHINESE_COLUMN.test(cell);
}

/** Whether a record names the columns of the records below it. */
export function headerEvidence(first: Line, below: readonly Line[]): HeaderEvidence {
  // Concatenated files repeat their header.
  const body = below.filter((line) => !repeatsNames(line, first));
  const columns = first
    .map((name, at) => ({
      name: name.trim(),
      values: body.map((line) => line[at]?.trim() ?? "").filter((cell) => !isMissing(cell)),
    }))
    .filter(({ name }) => !isMissing(name));
  if (columns.length === 0) return "none";
  const figures = columns.filter(({ name }) => isFigure(name));
  const words = columns.filter(({ name }) => !isFigure(name));
  const labels = words.filter(({ name, values }) => mostly(values, isFigure) && !values.includes(name));
  if (figures.length === 0 && labels.length > 0) return "certain";
  const known = words.filter(({ name, values }) => isColumnWord(name) && !mostly(values, isColumnWord));
  if (figures.length > 0) {
    const isPivot =
      (figures.length > 1 || known.length > 0) &&
      figures.every(({ name, values }) => PERIOD.test(name) && values.length > 0 && !mostly(values, isPeriod, 0.2));
    if (isPivot || labels.length > figures.length || isPandasRange(first, body)) return "likely";
    // The values below years may look like years themselves.
    const mayBePivot =
      figures.every(({ name }) => isPeriod(name)) &&
      !words.some(({ name, values }) => values.includes(name)) &&
      (isSeries(figures.map(({ name }) => Number(name))) || figures.some(({ values }) => !values.every(isPeriod)));
    return mayBePivot ? "possible" : "none";
  }
  if (new Set(words.map(({ name }) => name)).size < words.length) return "none";
  if (words.some(({ name, values }) => values.includes(name))) return "none";
  const areIdentifiers = words.every(({ name }) => IDENTIFIER.test(name));
  const differs = words.some(
    ({ name, values }) =>
      (areIdentifiers && mostly(values, (cell) => !IDENTIFIER.test(cell), 1)) ||
      (values.length > 1 && !hasCode(name) && values.every(hasCode)),
  );
  // One such column may be data: `eBay` above `IBM` and `HP`.
  const coded = words.filter(
    ({ name, values }) => values.length > 1 && /\p{Ll}/u.test(name) && values.every(isAbbreviation),
  );
  const isLikely =
    differs || coded.length > 1 || known.length * 2 >= words.length || words.every(({ values }) => isCategory(values));
  return isLikely ? "likely" : "possible";
}

function mostly(cells: Line, test: (cell: string) => boolean, share = 0.8): boolean {
  let possible = cells.length;
  return possible > 0 && cells.every((cell) => test(cell) || --possible >= cells.length * share);
}

const isPeriod = (cell: string): boolean => PERIOD.test(cell);
const isSeries = ([first = 0, ...others]: readonly number[]): boolean =>
  others.length > 0 && others.every((year, at) => Math.abs(year - first) === at + 1);
const hasCode = (cell: string): boolean => /[\d@]/.test(cell);
const isAbbreviation = (cell: string): boolean => /^[A-Z]{1,5}$/.test(cell);
const isCategory = (values: Line): boolean => values.length >= 20 && new Set(values).size <= values.length / 10;

/** `,0,1,2`: pandas' header for an index and unnamed columns */
const isPandasRange = ([index, ...names]: Line, body: readonly Line[]): boolean =>
  index === "" && body[0]?.[0] === "0" && names.every((name, at) => name === `${at}`);

/** Whether a row repeats a header. Joined files may repeat their byte order mark too, after which a quote opens no cell. */
export const repeatsNames = (row: readonly unknown[], names: Line): boolean =>
  names.every((name, at) => {
    const cell = row[at];
    return typeof cell === "string" && (cell.startsWith('\ufeff"') ? cell.slice(2, -1) : cell).trim() === name.trim();
  });

export const isSameLine = (one: Line, other: Line): boolean =>
  one.length === other.length && one.every((cell, at) => cell === other[at]);

/** Whether two records may be headers of one table, to which columns may have been added. */
export function sharesNames(one: Line, other: Line): boolean {
  const names = new Set(one.filter(Boolean));
  return other.filter((name) => names.has(name)).length * 2 >= Math.min(one.length, other.length);
}

export const isHeader = (evidence: HeaderEvidence): boolean => evidence === "certain" || evidence === "likely";

const MAX_TITLE_RECORDS = 20;

/** The number of titles and comments above a header; 0 if no header follows them. */
export function countTitles(lines: readonly Line[], width: number): number {
  const isTitle = (line: Line, at: number) => {
    const filled = line.filter((cell) => cell.trim() !== "").length;
    // Spreadsheets pad a title with empty cells.
    if (filled === 0 || (width > 1 && filled === 1 && line[0] !== "")) return true;
    const isComment = line[0]?.startsWith("#") && (line.length !== width || lines[at + 1]?.[0]?.startsWith("#"));
    const groupsColumns = width > 3 && !line.some(isFigure);
    return isComment || ((line.length < width || groupsColumns) && filled * 2 <= width);
  };
  const titles = lines.slice(0, MAX_TITLE_RECORDS + 1).findIndex((line, at) => !isTitle(line, at));
  const header = lines[titles];
  return titles > 0 && header && isHeader(headerEvidence(header, lines.slice(titles + 1))) ? titles : 0;
}
