/**
 * Replaces the package `request` in the bundle. webhdfs requires it, but never calls it with our transport.
 */
function request(): never {
  throw new Error("webhdfs has bypassed its transport.");
}

export = request;
