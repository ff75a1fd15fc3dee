import { systems } from "../../systems/index";

const WITH_VALUES = systems.filter(({ offers }) => offers?.search && offers.search.finds !== "descriptions");

/** The palette's commands for what a search can do, each with the IDs of its systems. */
export const SEARCH_JOBS = {
  count: WITH_VALUES.map(({ id }) => id),
  findDuplicates: WITH_VALUES.map(({ id }) => id),
  export: WITH_VALUES.filter(({ offers }) => offers?.search?.finds !== "files").map(({ id }) => id),
};

/** The commands that replay records, each with its system. */
export const REPLAYS = systems.flatMap((system) =>
  system.offers?.search?.finds === "records" ? { id: `${system.id}.replay`, system } : [],
);

export const SEARCH_JOB_IDS = [...Object.keys(SEARCH_JOBS), ...REPLAYS.map(({ id }) => id)];
