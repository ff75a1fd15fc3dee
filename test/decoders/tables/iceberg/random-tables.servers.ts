// @needs java

import * as fc from "fast-check";
import { type WrittenTable, writeRandomTables } from "./random-tables";
import { assertSameRows } from "./same-rows";

const TABLES = 20;
const STEPS = 20;

describe("an Iceberg table with a random history", () => {
  let tables: readonly WrittenTable[];

  before(async () => {
    tables = await writeRandomTables(fc.readConfigureGlobal().seed ?? 0, TABLES, STEPS);
  });

  for (let index = 0; index < TABLES; index++)
    it(`has the rows of Iceberg's reader: table ${index}`, () => assertSameRows(tables[index] as WrittenTable));
});
