import type { Uri } from "vscode";
import type { ClusterObserverApi, DecodeOptions, ListOptions, ReadOptions } from "../api";
import { english, render, renderAll } from "../core/text";
import { apiCoverage } from "./api-coverage";
import { apiOrigin } from "./api-origin";
import type { AddressDecoder } from "./data/decode-address";
import { addressOfUri, uriOf } from "./documents/uris";
import type { FeatureLoader } from "./panels/feature-loader";
import type { Services } from "./services";
import { connectionAddress } from "./tree/rows";

const PAGE = 500;
const PIECE = 1024 * 1024;
const never = (): AbortSignal => new AbortController().signal;

/** The exports use the same sessions as the views. Their texts are English, since they are for programs. */
export function createExports(services: Services, features: FeatureLoader): ClusterObserverApi {
  const { pool, profiles } = services;
  let decoder: Promise<AddressDecoder> | undefined;
  return {
    version: 1,
    profiles: () =>
      profiles.all.map((profile) => ({
        id: profile.id,
        name: profile.name,
        access: profile.access,
        connections: profile.connections.map((connection) => ({
          name: connection.name,
          system: connection.system,
          uri: uriOf(connectionAddress(connection)),
          state: pool.state(connection).state,
        })),
      })),

    async list(uri: Uri, { cursor, limit = PAGE, filter, resume, signal = never() }: ListOptions = {}) {
      const address = addressOfUri(uri);
      const request = { cursor, limit: wholeNumber("limit", limit, 1), filter, resume };
      const page = await pool.run(address, signal, (session, inner) => session.children(address, request, inner));
      const reader = english();
      return {
        nodes: page.nodes.map(({ address: child, label, kind, detail, expandable }) => ({
          uri: uriOf(child),
          label,
          kind,
          detail: renderAll(detail, reader),
          expandable,
        })),
        cursor: page.next,
        ...apiCoverage(page.coverage),
      };
    },

    async read(uri: Uri, { offset = 0, length = PIECE, signal = never() }: ReadOptions = {}) {
      const address = addressOfUri(uri);
      const range = { offset: wholeNumber("offset", offset, 0), length: wholeNumber("length", length, 0) };
      const { bytes, total, origin } = await pool.run(address, signal, (session, inner) =>
        session.read(address, range, inner),
      );
      return { bytes, total, ...apiOrigin(origin) };
    },

    async decode(uri: Uri, { signal = never(), ...options }: DecodeOptions = {}) {
      if (options.limit !== undefined) wholeNumber("limit", options.limit, 1);
      if (options.cursor !== undefined) wholeNumber("cursor", Number(options.cursor), 0);
      decoder ??= import("./data/data-view").then(({ addressDecoder }) => addressDecoder(services));
      return (await decoder).decode(uri, options, signal);
    },

    async describe(uri: Uri, { signal = never() } = {}) {
      const address = addressOfUri(uri);
      const facts = await pool.run(address, signal, (session, inner) => session.describe(address, inner));
      const reader = english();
      return facts.map(({ label, value }) => ({ label: render(label, reader), value: render(value, reader) }));
    },

    health: async (uri, { signal = never() } = {}) => (await features.load()).health.api(addressOfUri(uri), signal),
    lag: async (uri, options = {}) => (await features.load()).lag.api(addressOfUri(uri), options),
    locks: async (uri, options = {}) => (await features.load()).locks.api(addressOfUri(uri), options),
    search: async (uri, options = {}) => (await features.load()).search.api(uri, options),
  };
}

function wholeNumber(name: string, value: number, least: number): number {
  if (Number.isSafeInteger(value) && value >= least) return value;
  throw new RangeError(`${name} must be a whole number from ${least}, not ${value}`);
}
