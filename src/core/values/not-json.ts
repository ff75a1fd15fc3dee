import { type Decoded, Tagged } from "./decoded";

/** The tag of a line in a JSON file that could not be parsed. Its row has it in the column `value`. */
export const NOT_JSON = "not JSON";

export const isNotJson = (cell: Decoded | undefined): boolean => cell instanceof Tagged && cell.tag === NOT_JSON;

/** Whether a row by column names is such a line. */
export const isNotJsonRow = (row: Decoded): boolean => row instanceof Map && isNotJson(row.get("value"));
