import type { JobQueue, KeyOwner } from "../../contract/job-queues";
import { JOB_LIBRARIES } from "./libraries";
import { getLibrary } from "./queue-ids";

/** Makes a lookup of the owners of keys in one database. Results have an owner even without a queue. */
export function indexQueueKeys(queues: readonly JobQueue[]): (key: string) => KeyOwner | undefined {
  const owners: [string, KeyOwner][] = [];
  const workerKeys: [string, true][] = [];
  for (const queue of queues) {
    const { library, id } = queue;
    const { waiting, own, shared = [], fromWorker = [] } = getLibrary(queue).listKeys(queue);
    for (const pattern of shared) owners.push([pattern, { library }]);
    for (const pattern of [waiting, ...own]) owners.push([pattern, { library, queue: id }]);
    for (const pattern of fromWorker) workerKeys.push([pattern, true]);
  }
  const [findOwner, isFromWorker] = [indexPatterns(owners), indexPatterns(workerKeys)];
  const present = [...new Set(queues.map(getLibrary))];
  return (key) => {
    const library = JOB_LIBRARIES.find(({ results }) => results?.key.test(key));
    if (library) return { library: library.name, isResult: true, isFromWorker: true };
    const owner = findOwner(key);
    if (owner) return isFromWorker(key) ? { ...owner, isFromWorker: true } : owner;
    const named = present.find((one) => one.workerKeys?.test(key));
    return named && { library: named.name, isFromWorker: true };
  };
}

/** A lookup costs one step for each length of a prefix, however many queues there are. */
function indexPatterns<T>(patterns: readonly (readonly [string, T])[]): (key: string) => T | undefined {
  const [names, prefixes] = [new Map<string, T>(), new Map<string, T>()];
  for (const [pattern, value] of patterns) {
    if (pattern.endsWith("*")) prefixes.set(pattern.slice(0, -1), value);
    else names.set(pattern, value);
  }
  const lengths = [...new Set([...prefixes.keys()].map(({ length }) => length))].sort((one, other) => other - one);
  return (key) => {
    let value = names.get(key);
    for (const length of lengths) value ??= prefixes.get(key.slice(0, length));
    return value;
  };
}
