/**
 * Replaces the package `request` in the bundle. webhdfs requires it, but never calls it with our transport.
 * This file imports nothing: esbuild would initialize those modules lazily, and could not share them between files.
 */
function request(): never {
  throw new Error("webhdfs has bypassed its transport.");
}

export = request;
