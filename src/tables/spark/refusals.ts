// Why a query is not sent to Spark, or its answer not shown: that answer could differ from ours.

import { Failure } from "../../core/failure";
import { advise, type Text, text } from "../../core/text";

const RUN_HERE = advise(text("Run the query here instead."), { outside: "Run the query without the engine spark." });

export const refuseTable = (why: Text, fix: Text = RUN_HERE): Failure =>
  new Failure({ code: "unsupported", what: text("Spark cannot read this table as it is read here."), why, fix });

export const refuseField = (field: string, why: Text, fix: Text = RUN_HERE): Failure =>
  new Failure({ code: "unsupported", what: text("Spark cannot give the same answer for “{0}”.", field), why, fix });

export const OTHER_TYPE = text("Spark does not read the values of this column as they are shown here.");
export const ODD_VALUES = text(
  "Some values are lists, or numbers and times that Spark cannot read exactly, such as 1,234.50 or 2026/3/4.",
);
