// Adds the built-ins of ES2024 that Node 20 lacks. Each entry point outside the editor imports this file first.
// Every supported editor has them, so core-js is never loaded into the extension host, which other extensions share.
if (typeof Map.groupBy !== "function" || typeof Promise.withResolvers !== "function") {
  // Unlike `import()`, `require` finishes before the next module runs. Each module keeps a built-in that exists.
  require("core-js/modules/es.array-buffer.detached");
  require("core-js/modules/es.array-buffer.transfer");
  require("core-js/modules/es.array-buffer.transfer-to-fixed-length");
  require("core-js/modules/es.map.group-by");
  require("core-js/modules/es.object.group-by");
  require("core-js/modules/es.promise.with-resolvers");
}
