import { getOrCreate } from "../../core/collections/group-by";
import type { ChangesHost } from "../../features/changes/host";
import { findSystem } from "../../systems/index";
import type { Observer } from "../observer";
import { createChangeReader } from "./read-values";
import { VALUE_FORMATS } from "./value-formats";

const hosts = new WeakMap<Observer, ChangesHost>();

/** The one host of an observer's marks, which share their earlier runs through it. */
export const getChangesHost = (observer: Observer): ChangesHost =>
  getOrCreate(hosts, observer, () => createHost(observer));

const createHost = (observer: Observer): ChangesHost => ({
  withChanges: (...call) => observer.withChanges(...call),
  withJobQueues: (...call) => observer.withJobQueues(...call),
  withLag: async (...call) => (await observer.monitors()).lag.run(...call),
  withLocks: async (...call) => (await observer.monitors()).locks.run(...call),
  find: (...call) => observer.find(...call),
  searchStep: (...call) => observer.searchStep(...call),
  findSystem: (address) => findSystem(observer.connection(address)?.system ?? ""),
  endpoint: (address) => observer.endpoint(address),
  formats: VALUE_FORMATS,
  getDecoder: async (address, signal) =>
    (await observer.decoder(address, signal)) ?? observer.createDecoder(address.profile),
  createChangeReader: (mark, mask) => createChangeReader(observer, mark, mask),
  readFindingSettings: () => observer.readFindingSettings(),
  findingStore: observer.findingStore,
  runStore: observer.runStore,
  createNameRecorder: (place) => observer.knownNames.at(place),
});
