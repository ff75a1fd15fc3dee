/** Credentials that the user's machine provides, in addition to the secrets of a connection. */
export interface MachineCredentials {
  /**
   * Runs a program without a shell and returns its output, which is treated as a secret. Rejects with a `Failure`, also for
   * a connection that is not from the user's own settings.
   * @param field the field that errors name
   */
  run(field: string, command: readonly string[], signal: AbortSignal): Promise<string>;
  /** Loads the editor's native `kerberos` module. Throws if there is none. */
  loadKerberos(): unknown;
}
