/** The IDs of the languages in package.json. */
export const CONSOLE_LANGUAGE = "cluster-redis";
export const RESPONSES_LANGUAGE = "cluster-responses";

/** The names of the commands, after `clusterObserver.`. */
export const OPEN_CONSOLE = "redis.openConsole";
export const RUN_LINES = "redis.runConsoleLines";
export const SELECT_TARGET = "redis.selectConsoleTarget";
export const RUN_LUA_FILE = "redis.runLuaScript";
export const REPEAT_LUA_FILE = "redis.repeatLuaScript";

/** The context key that says that the active editor has a Lua script for Redis. */
export const IN_REDIS_SCRIPT = "inRedisScript";
