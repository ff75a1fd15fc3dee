import type { ValueSource } from "../../../../src/core/contract/decoding";

/** What one library wrote, and what its registry responded when the records were decoded. */
export interface Recording {
  /** as Samples.java prints them */
  readonly records: readonly string[];
  readonly prefix: string;
  /** status, content type and body by request path */
  readonly responses: Record<string, readonly [number, string, string]>;
}

export function parseRecord(line: string): { bytes: Uint8Array; source: ValueSource } {
  const [name = "", hex = "", ...rest] = line.split(" ");
  const headers = rest
    .map((header) => header.split("="))
    .map(([key = "", value = ""]) => ({ key: Buffer.from(key), value: Buffer.from(value, "hex") }));
  return { bytes: Buffer.from(hex, "hex"), source: { name, role: "value", headers } };
}

export const PARCEL = '{"properties":"fragile","size":{"grams":750}}';
export const SCAN = '{"code":"P-4","at":"1970-01-01T00:01:00Z"}';

export const FILES = {
  "avro/parcel.avsc": `{"type":"record","name":"Parcel","namespace":"post","doc":"not in the fingerprint",
    "fields":[{"name":"properties","type":{"type":"string"}},{"name":"size","type":"Size"}]}`,
  "common/size.avsc": '{"type":"record","name":"post.Size","fields":[{"name":"grams","type":"long"}]}',
  "post.proto": `syntax = "proto3"; package post; import "google/protobuf/timestamp.proto";
    message Depot { map<string, int32> bays = 1; }
    message Scan { string code = 1; google.protobuf.Timestamp at = 2; }
    message Address { string city = 1; }`,
};
