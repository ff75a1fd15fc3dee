/** The part of the npm package `kerberos` that is the same in versions 2 to 7. Tokens are base64. */
export interface NativeKerberos {
  readonly GSS_MECH_OID_KRB5: number;
  initializeClient(service: string, options: { readonly mechOID: number }): Promise<NativeClient>;
}

export interface NativeClient {
  readonly contextComplete: boolean;
  step(challenge: string): Promise<string | null>;
  unwrap(token: string): Promise<string | null>;
  wrap(message: string, options: object): Promise<string | null>;
}

export function isNativeKerberos(loaded: unknown): loaded is NativeKerberos {
  const candidate: Partial<NativeKerberos> = Object(loaded);
  return typeof candidate.initializeClient === "function" && typeof candidate.GSS_MECH_OID_KRB5 === "number";
}
