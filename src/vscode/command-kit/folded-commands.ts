// The commands that the palette lists only while they apply. “More Commands…” always has them.
import { systems } from "../../systems/index";

/** The context key with the ID of the system whose page or document is active. */
export const ACTIVE_SYSTEM = "activeSystem";

/** They act on what is open, or are rare. They are listed while a tab of their system is active. */
const OF_SYSTEMS = {
  kafka: `showListTable checkSchema registerSchema kafka.filter kafka.toggleInternal kafka.showBrokers kafka.showSchemas
    kafka.showConnectors kafka.showAcls kafka.skipRecord kafka.addPartitions kafka.deleteRecords kafka.editAndResend
    kafka.changeConfig kafka.deleteGroup kafka.deleteTopic kafka.restartConnector kafka.pauseConnector
    kafka.resumeConnector kafka.exportItems kafka.importItems kafka.copyTo`,
  redis: `retryFailedJobs releaseLock extendLock redis.openKeyAsTable redis.showInfo redis.showClients redis.showSlowLog
    redis.replaceValue redis.deletePattern redis.publish redis.rename redis.exportItems redis.importItems redis.copyTo`,
  hdfs: `hdfs.filter hdfs.editFile hdfs.newFile hdfs.setReplication hdfs.uploadFolder hdfs.rename hdfs.move hdfs.setPermission
    hdfs.copyTo`,
};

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
  ...Object.entries(OF_SYSTEMS).flatMap(([system, ids]) =>
    ids.split(/\s+/).map((id) => ({ id, when: `${ACTIVE_SYSTEM} == ${system}` })),
  ),
];
