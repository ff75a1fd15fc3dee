// The IDs of the health rules. `npm run manifest` copies each rule's comment into docs/rules/, so write it for users.
// `@severity` gives the default. A source states the severity of each finding itself, since that depends on the evidence.
import { type Text, text } from "../../core/text";

/** What each rule looks for, by its ID. */
type Summaries = Readonly<Record<string, Text>>;

/** The rules that several systems report. */
export const SHARED_HEALTH_RULES: Summaries = {
  /**
   * The server has recently deleted keys to make room. That is normal for a cache, but loses data that is stored
   * nowhere else.
   * @severity `warning` in Redis, `info` in Memcached
   */
  evictions: text("recently evicted keys"),
  /**
   * A node runs, but is not in sync with the others.
   * @severity `warning` (Degraded)
   */
  "member-behind": text("members that are not in sync"),
  /**
   * There is a Redis replica or a standby NameNode, but nothing would promote it after a failure.
   * @severity `info`
   */
  "no-automatic-failover": text("failover that must be done by hand"),
  /**
   * The cluster reports that a node is down.
   * @severity `warning` (Degraded)
   */
  "node-down": text("nodes that the cluster reports as down"),
  /**
   * The cluster no longer lists a node that it had within the last 10 minutes. No new node has replaced it.
   * @severity `warning`
   */
  "node-gone": text("nodes that the cluster no longer lists"),
  /**
   * A node does not respond to your machine, and the cluster says nothing about it. It may work for other clients.
   * MongoDB's primary is reported even if the other members see it, since you cannot write without it.
   * @severity `info`
   */
  "node-unreachable": text("nodes that do not respond from here"),
  /**
   * [Redis](health-redis.md#memory) or Memcached refuses writes for lack of memory. Memcached allocates memory by slab
   * class, so values of other sizes may still fit.
   * @severity `error`
   */
  "out-of-memory": text("a server without memory for writes"),
  /**
   * One [machine](#machines) runs several nodes. The cluster would survive the failure of any one of them, but not of
   * the whole machine.
   * @severity `warning`
   */
  "shared-machine": text("redundant nodes on the same machine"),
  /**
   * Kafka partitions or HDFS blocks have fewer current replicas than configured.
   * @severity `warning` (Degraded). In HDFS, it is `info` during decommissioning, or if each DataNode has every block
   */
  "under-replicated": text("partitions or blocks that lack replicas"),
};

/** The rules that only one system reports, by its ID. */
export const SYSTEM_HEALTH_RULES: Readonly<Record<string, Summaries>> = {
  cassandra: {
    /**
     * A replica is down. Requests at QUORUM still work, but the next failure can stop them.
     * @severity `warning`
     */
    "at-quorum": text("ranges with exactly a quorum left"),
    /**
     * Logins depend on `system_auth`. Its replication factor is below 3, although there are at least three nodes.
     * @severity `warning`
     */
    "low-auth-replication": text("fewer than three replicas of system_auth"),
    /**
     * A keyspace has a replication factor below 3, although there are at least three nodes.
     * @severity `info`
     */
    "low-replication": text("keyspaces with fewer than three replicas"),
    /**
     * Requests at QUORUM fail in a keyspace, even with all nodes up.
     * @severity `error`, or `warning` in a remote data center
     */
    "quorum-impossible": text("keyspaces that can never reach a quorum"),
    /**
     * So many replicas are down that requests at QUORUM fail for some rows.
     * @severity `error`, or `warning` in a remote data center
     */
    "quorum-lost": text("ranges that have lost their quorum"),
    /**
     * A keyspace has fewer replicas than configured, because there are too few nodes. QUORUM still works.
     * @severity `warning`
     */
    "replication-exceeds-nodes": text("keyspaces with more replicas than nodes"),
    /**
     * The live nodes have different schema versions. That is normal just after a schema change, and during an upgrade.
     * @severity `warning`
     */
    "schema-disagreement": text("nodes with different schema versions"),
    /**
     * The cluster considers a node down, although it responds to your machine.
     * @severity `warning`
     */
    "split-view": text("responding nodes that the coordinator marks as down"),
    /**
     * The data is [spread unevenly](health.md#uneven-load) over the nodes, as “Owns (effective)” in `nodetool status`
     * shows.
     * @severity `info`
     */
    "unbalanced-ownership": text("unevenly spread token ranges"),
    /**
     * A node is down, but the [numbers of live replicas](#up-and-down) do not show which one.
     * @severity `warning` (Degraded)
     */
    "unidentified-node-down": text("a failed node that cannot be identified"),
  },
  hdfs: {
    /**
     * Some blocks have a corrupt replica.
     * @severity `warning`
     */
    "corrupt-replicas": text("corrupt replicas of blocks"),
    /**
     * A DataNode has no space for another block.
     * @severity `warning`, or `error` if writes stop
     */
    "datanodes-full": text("DataNodes without space for a block"),
    /**
     * DataNodes are being decommissioned, so HDFS copies their blocks to others.
     * @severity `info`
     */
    decommissioning: text("DataNodes that are being decommissioned"),
    /**
     * A NameNode has lost one of the directories that store its metadata.
     * @severity `warning` (Degraded)
     */
    "failed-name-directory": text("lost storage directories of a NameNode"),
    /**
     * A DataNode has lost a volume, and the replicas on it.
     * @severity `warning`
     */
    "failed-volumes": text("failed volumes of DataNodes"),
    /**
     * A part of this file cannot be read. Up to 20 such files are listed.
     * @severity `error`
     */
    "file-with-missing-blocks": text("files with missing blocks"),
    /**
     * Some under-replicated blocks have no spare replica. One more failure can lose them.
     * @severity `warning`
     */
    "last-replica": text("under-replicated blocks without a spare replica"),
    /**
     * Less than 10% of the capacity is free.
     * @severity `warning`, or `info` with a single DataNode
     */
    "low-space": text("little free space in HDFS"),
    /**
     * DataNodes are in the maintenance state.
     * @severity `info`
     */
    maintenance: text("DataNodes in maintenance"),
    /**
     * Some blocks have no readable replica.
     * @severity `error`
     */
    "missing-blocks": text("blocks that cannot be read"),
    /**
     * The cluster has a NameNode that your connection does not list.
     * @severity `info`, or `warning` if that NameNode is active
     */
    "namenode-not-in-profile": text("NameNodes that the profile does not list"),
    /**
     * No NameNode is active, so clients cannot use the file system.
     * @severity `error`
     */
    "no-active-namenode": text("HDFS without an active NameNode"),
    /**
     * A NameNode is in safe mode, and accepts no writes.
     * @severity `error`, or `warning` (Degraded) on a standby
     */
    "safe-mode": text("NameNodes in safe mode"),
    /**
     * Several NameNodes claim to be active.
     * @severity `warning` (Degraded)
     */
    "several-active-namenodes": text("more than one active NameNode"),
    /**
     * Fewer DataNodes are in service than `dfs.namenode.replication.min`, so writes fail.
     * @severity `error`
     */
    "too-few-datanodes": text("too few DataNodes for a write"),
    /**
     * The stored bytes are [spread unevenly](health.md#uneven-load) over the DataNodes.
     * @severity `info`
     */
    "unbalanced-space": text("unevenly used space"),
  },
  kafka: {
    /**
     * A replica is out of sync. Writes still work, but the next failure stops them.
     * @severity `warning` (Degraded)
     */
    "at-min-isr": text("partitions at their minimum of in-sync replicas"),
    /**
     * The cluster lists a broker that does not respond to your machine.
     * @severity `warning`
     */
    "broker-unreachable": text("listed brokers that do not respond from here"),
    /**
     * A broker has lost a log directory, and cannot serve the replicas in it.
     * @severity `warning` (Degraded)
     */
    "log-dir-offline": text("lost log directories of a broker"),
    /**
     * `min.insync.replicas` exceeds the replication factor. Kafka 3.7 and later accept writes anyway, with fewer
     * copies than you configured.
     * @severity `info`
     */
    "min-isr-capped": text("min.insync.replicas capped by the replication factor"),
    /**
     * `min.insync.replicas` exceeds the replication factor. Before Kafka 3.7, that fails every write with `acks=all`.
     * @severity `error`
     */
    "min-isr-unreachable": text("min.insync.replicas that can never be met"),
    /**
     * The cluster has no working controller, so it cannot elect leaders or create topics. Existing leaders may still
     * accept writes.
     * @severity `error`
     */
    "no-controller": text("Kafka without a controller"),
    /**
     * All replicas are in sync, but writes stop if one fails. This is not reported for a single broker.
     * @severity `info`
     */
    "no-redundancy": text("partitions that tolerate no failure"),
    /**
     * Kafka cannot create `__consumer_offsets`, so no consumer group works.
     * @severity `error`
     */
    "offsets-topic-impossible": text("too few brokers to create __consumer_offsets"),
    /**
     * A partition has no leader, so it cannot be read or written.
     * @severity `error`
     */
    "partition-offline": text("partitions without a leader"),
    /**
     * A partition reassignment is adding replicas.
     * @severity `info`
     */
    reassigning: text("partitions that are being reassigned"),
    /**
     * The stored bytes are [spread unevenly](health.md#uneven-load) over the brokers.
     * @severity `info`
     */
    "unbalanced-bytes": text("unevenly spread data"),
    /**
     * Partition leaders are [spread unevenly](health.md#uneven-load) over the brokers. Only the topics that you may
     * describe count.
     * @severity `info`
     */
    "unbalanced-leaders": text("unevenly spread leaders"),
    /**
     * Fewer replicas are in sync than `min.insync.replicas`, so writes with `acks=all` fail.
     * @severity `error`
     */
    "under-min-isr": text("partitions below their minimum of in-sync replicas"),
    /**
     * The cluster uses ZooKeeper, whose state the brokers do not report. The tolerance counts only failures of
     * brokers.
     * @severity `info`
     */
    "zookeeper-not-checked": text("Kafka's ZooKeeper, which the brokers do not report"),
  },
  memcached: {
    /**
     * The connections and the server's own file descriptors have reached 90% of the limit `-c`.
     * @severity `warning`
     */
    "connection-limit": text("Memcached connections near their limit"),
    /**
     * The server has recently rejected connections.
     * @severity `warning`, or `error` while the server is still near its limit
     */
    "connections-rejected": text("recently rejected connections"),
    /**
     * All memory is allocated, and evictions are off. Writes fail as soon as a slab class is full.
     * @severity `warning`
     */
    "memory-allocated": text("fully allocated memory with evictions off"),
    /**
     * New clients cannot connect. With `-o no_maxconns_fast`, the check's own connection may have to wait too, and the
     * state is then unknown.
     * @severity `error`
     */
    "not-accepting": text("a server that accepts no connections"),
    /**
     * The server has recently had no memory for some writes.
     * @severity `warning`
     */
    "writes-refused": text("writes recently refused for lack of memory"),
  },
  mongodb: {
    /**
     * At least 80% of the allowed connections are in use. At the limit, new clients are refused.
     * @severity `warning`
     */
    "connections-near-limit": text("MongoDB connections near their limit"),
    /**
     * An fsync lock blocks all writes. An aborted backup can leave one behind.
     * @severity `error`
     */
    "fsync-lock": text("writes blocked by fsyncLock"),
    /**
     * The config servers have no primary. No chunk can move, and no database can be created.
     * @severity `warning` (Degraded)
     */
    "no-config-primary": text("config servers without a primary"),
    /**
     * A replica set or shard has no primary, so writes fail.
     * @severity `error`
     */
    "no-primary": text("replica sets without a primary"),
    /**
     * The server was started with `replSet`, but belongs to no replica set.
     * @severity `error`
     */
    "no-replica-set-config": text("a member without a replica set configuration"),
    /**
     * Writes with `w: majority` cannot be acknowledged, for example because only the primary and an arbiter run.
     * @severity `error`, or `warning` (Degraded) with a numeric `w`
     */
    "no-write-majority": text("too few members for majority writes"),
    /**
     * The server's storage is read-only.
     * @severity `error`
     */
    "read-only": text("a server in read-only mode"),
    /**
     * The server is set to refuse user writes, as during a migration.
     * @severity `error`
     */
    "user-writes-blocked": text("a server that blocks the writes of users"),
  },
  rabbitmq: {
    /**
     * A node has less free disk space than `disk_free_limit`.
     * @severity `error`
     */
    "disk-alarm": text("a disk alarm that blocks publishers"),
    /**
     * A node uses at least 80% of its file descriptors. RabbitMQ 3 refuses connections at about 90%.
     * @severity `warning`
     */
    "file-descriptors": text("file descriptors near their limit"),
    /**
     * A node uses more memory than its limit, for example because of a large backlog.
     * @severity `error`
     */
    "memory-alarm": text("a memory alarm that blocks publishers"),
    /**
     * The cluster has split. Each side may lose or refuse messages for the other.
     * @severity `error`
     */
    "network-partition": text("a network partition between nodes"),
    /**
     * A node is drained, and accepts no clients. RabbitMQ 3.10 does not report this, so the node's queue members
     * appear as behind instead.
     * @severity `warning` (Degraded)
     */
    "node-in-maintenance": text("RabbitMQ nodes in maintenance"),
    /**
     * A replicated queue lacks a member. It still works, but the next failure stops it.
     * @severity `warning`
     */
    "queue-at-risk": text("queues that the next failure stops"),
    /**
     * A classic queue without mirrors is unavailable.
     * @severity `error`
     */
    "queue-down": text("classic queues that are not running"),
    /**
     * A quorum queue or stream has lost its majority. Nothing can be published to it or consumed from it.
     * @severity `error`
     */
    "queue-minority": text("queues that have lost their majority"),
    /**
     * A replicated queue has no leader, so it is unavailable.
     * @severity `error`
     */
    "queue-no-leader": text("replicated queues without a leader"),
    /**
     * The cluster has queues that are not replicated, so it tolerates no failure.
     * @severity `info`
     */
    "queues-unreplicated": text("queues with only one copy"),
    /**
     * There is an alarm, but its node is unknown. Your user may lack the tag `monitoring`.
     * @severity `error`
     */
    "resource-alarm": text("an alarm whose node and resource are unknown"),
    /**
     * Queue leaders are [spread unevenly](health.md#uneven-load) over the nodes.
     * @severity `info`
     */
    "unbalanced-queues": text("unevenly spread queues"),
    /**
     * A virtual host has stopped on a running node, for example because its message store is damaged.
     * @severity `error`
     */
    "vhost-down": text("stopped virtual hosts"),
  },
  redis: {
    /**
     * A node responds to the other nodes, but not to your machine.
     * @severity `info`
     */
    "address-unreachable": text("announced addresses that do not respond from here"),
    /**
     * A script blocks the server for all other clients.
     * @severity `error`
     */
    "busy-script": text("a script that blocks the server"),
    /**
     * Redis has reached `maxclients`, and refuses new connections.
     * @severity `error`
     */
    "clients-at-limit": text("Redis clients at their limit"),
    /**
     * The connections have reached 90% of `maxclients`.
     * @severity `warning`
     */
    "clients-near-limit": text("Redis clients near their limit"),
    /**
     * A master reports `cluster_state:fail`, and refuses requests. `CLUSTER FAILOVER TAKEOVER` on a replica loses the
     * writes that the replica has not received.
     * @severity `error`
     */
    "cluster-down": text("a Redis Cluster that reports its failure"),
    /**
     * You are connected to a replica, so the result says nothing about writes.
     * @severity `info`
     */
    "connected-to-replica": text("a connection to a replica"),
    /**
     * Redis refuses commands while it loads its data.
     * @severity `error`
     */
    loading: text("a server that is loading its data"),
    /**
     * The master is down, and no replica has replaced it yet.
     * @severity `error`
     */
    "master-down": text("a failed master that Sentinel has not replaced"),
    /**
     * The Sentinels send clients to a server that is a replica.
     * @severity `error`
     */
    "master-is-replica": text("a replica that Sentinel names as master"),
    /**
     * A Sentinel considers the master down, although it responds to your machine.
     * @severity `warning`
     */
    "master-suspected": text("a responding master that a Sentinel flags as down"),
    /**
     * Redis uses at least 90% of `maxmemory`. At the limit, it evicts keys or refuses writes.
     * @severity `warning`, or `info` with an `allkeys-` eviction policy
     */
    "memory-near-limit": text("memory use near its limit"),
    /**
     * No replica could take over if the master failed.
     * @severity `warning`, or `info` if the master has no replicas
     */
    "no-promotable-replica": text("a master that no replica can replace"),
    /**
     * A snapshot, an AOF write or an AOF rewrite failed. A restart could lose recent writes.
     * @severity `warning`, or `error` if Redis refuses writes
     */
    "persistence-failed": text("failed snapshots or AOF writes"),
    /**
     * The replica has lost the connection to its master, so its data becomes stale.
     * @severity `warning` (Degraded), or `error` if the replica refuses reads
     */
    "replica-link-down": text("a replica that has lost its master"),
    /**
     * Too few Sentinels are left for a failover. Writes work until the master fails too.
     * @severity `warning`
     */
    "sentinel-no-quorum": text("too few Sentinels for a failover"),
    /**
     * Hash slots are moving between masters.
     * @severity `info`
     */
    "slots-migrating": text("slots that are being moved"),
    /**
     * Some hash slots belong to no master, so their keys are unavailable.
     * @severity `error`
     */
    "slots-unassigned": text("slots without a master"),
    /**
     * The master of some hash slots has failed, so their keys are unavailable.
     * @severity `error`, regardless of `cluster-require-full-coverage`
     */
    "slots-unserved": text("slots whose master has failed"),
    /**
     * A master has no replica that could replace it.
     * @severity `warning`, or `info` if the cluster has no replicas at all
     */
    "slots-without-replica": text("slots that no replica can take over"),
    /**
     * If one master fails, the others lack the majority to promote its replica.
     * @severity `info`
     */
    "too-few-masters": text("too few masters for a failover"),
    /**
     * The master refuses writes, because fewer replicas are in sync than `min-replicas-to-write`.
     * @severity `error`
     */
    "too-few-replicas": text("fewer replicas than min-replicas-to-write"),
    /**
     * Keys are [spread unevenly](health.md#uneven-load) over the masters.
     * @severity `info`
     */
    "unbalanced-keys": text("unevenly spread keys"),
    /**
     * Hash slots are [spread unevenly](health.md#uneven-load) over the masters.
     * @severity `info`
     */
    "unbalanced-slots": text("unevenly spread slots"),
  },
  zookeeper: {
    /**
     * A server is missing from the quorum, but the leader's counts do not show which one.
     * @severity `warning` (Degraded)
     */
    "members-not-synced": text("missing members that cannot be identified"),
    /**
     * The servers that you reach have no quorum, so they accept no writes. Clients elsewhere may still reach a quorum.
     * @severity `error`
     */
    "no-quorum": text("ZooKeeper without a quorum"),
    /**
     * A server has 100 or more requests queued, so its clients wait. A healthy server has almost none.
     * @severity `warning`
     */
    "outstanding-requests": text("many queued requests"),
    /**
     * Client connections are [spread unevenly](health.md#uneven-load) over the servers.
     * @severity `info`
     */
    "unbalanced-connections": text("unevenly spread connections"),
  },
};

/** The rules that a setting can name, in alphabetical order. */
export const HEALTH_RULES: Summaries = Object.fromEntries(
  [SHARED_HEALTH_RULES, ...Object.values(SYSTEM_HEALTH_RULES)]
    .flatMap((rules) => Object.entries(rules))
    .sort(([one], [other]) => (one < other ? -1 : 1)),
);

/** The rules for a cluster that cannot be read. That is a gap, which no setting hides. */
export const UNREAD_HEALTH_RULES = [
  /**
   * The servers respond, but say that they cannot serve requests.
   * @severity `error`
   */
  "not-serving",
  /**
   * No server responds. Either the cluster is down, or your machine cannot reach it.
   * @severity `warning`
   */
  "unreachable",
  /**
   * The connection fails for a reason other than an unreachable server, so nothing was checked.
   * @severity `warning`
   */
  "connection-failed",
] as const;

export type UnreadHealthRule = (typeof UNREAD_HEALTH_RULES)[number];
