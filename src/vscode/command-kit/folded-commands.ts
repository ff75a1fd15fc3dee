// The commands that the palette lists only while they apply. “More Commands…” always has them.
import { systems } from "../../systems/index";

/** The context key with the ID of the system whose page or document is active. */
export const ACTIVE_SYSTEM = "activeSystem";

/** The sidebar's menus or “Go to…” lead to each of them. */
const IN_OTHER_FLOWS = `findProjectServers lookOnLocalhost removeProfile connect disconnect setPassword
  openProfilesSetting allowRelays deleteUndoCopies`;

const GO_TO = systems.flatMap(({ id, goTo }) => goTo.map((way) => `${id}.${way.id}`));

const LATER_STEPS = {
  restoreCheckpoint: "hasCheckpoints",
  restoreAndRunAgain: "hasCheckpoints",
  deleteCheckpoints: "hasCheckpoints",
  copyMcpConfiguration: "allowsAgents",
  findDuplicates: ACTIVE_SYSTEM,
  showServer: ACTIVE_SYSTEM,
};

export interface FoldedCommand {
  /** Without `clusterObserver.`. */
  readonly id: string;
  /** The condition under which the palette lists it, without `clusterObserver.`. Absent: never. */
  readonly when?: string;
}

export const FOLDED_COMMANDS: readonly FoldedCommand[] = [
  ...[...IN_OTHER_FLOWS.split(/\s+/), ...GO_TO].map((id) => ({ id })),
  ...Object.entries(LATER_STEPS).map(([id, when]) => ({ id, when })),
  ...systems.flatMap(({ id: system, rareCommands }) =>
    (rareCommands?.split(/\s+/) ?? []).map((id) => ({ id, when: `${ACTIVE_SYSTEM} == ${system}` })),
  ),
];
