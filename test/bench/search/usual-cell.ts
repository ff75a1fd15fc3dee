import { countRecords, formatShape, USUAL_TOPIC } from "../matrix/kafka/cells";
import type { Operation } from "../matrix/kafka/peers";
import { run } from "../matrix/matrix";

/** The matrix's cell that a released name stands for, with its 1,000,000 records. */
export const runUsualCell = (operation: Operation, smoke: boolean): Promise<object> =>
  run(
    { smoke, parts: [`${formatShape(USUAL_TOPIC)}.${operation}`] },
    smoke ? undefined : 1_000_000 / countRecords(USUAL_TOPIC, operation),
  );
