import type { Address } from "../../../../core/address";
import { isSparkCheckpoint } from "../../../../core/frameworks/spark-checkpoint";
import { findCheckpoint, SPARK_CHECKPOINTS } from "../../../../core/input/spark-checkpoints";
import { text } from "../../../../core/text";
import { fieldList } from "../../../../systems/kit/fields";
import type { Services } from "../../../services";
import { loadSetup } from "../../../setup/load-setup";

/** The button on the page of a Spark checkpoint. @param entries those of the directory, by name */
export function offerSparkLag(services: Services, directory: Address, entries?: ReadonlyMap<string, unknown>) {
  if (!entries || !isSparkCheckpoint(entries)) return undefined;
  const { connections = [] } = services.profiles.byId(directory.profile) ?? {};
  const isAdded = connections.some(({ values }) => findCheckpoint(fieldList(values[SPARK_CHECKPOINTS]), directory));
  return {
    id: "sparkLag",
    label: isAdded ? text("Show in Consumer Lag") : text("Add to Consumer Lag"),
    icon: "graph-line",
    isButton: true,
    run: async () => (await loadSetup(services)).addSparkCheckpoint(directory),
  };
}
