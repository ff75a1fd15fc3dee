import { isIP, type Socket } from "node:net";
import { checkServerIdentity, connect, type PeerCertificate, type TLSSocket } from "node:tls";
import type { Destination, TlsSettings } from "../../core/contract/server";
import type { SessionContext } from "../../core/contract/system";
import { endable } from "../../core/deadline";
import { text } from "../../core/text";
import { errorCode } from "../../systems/kit/network-failure";
import type { RouteHost } from "../dialer/route";
import { untilReady } from "../dialer/socket";
import { listCertificateFiles, readFileVersion } from "./certificate-file";
import { type LoadedTls, loadTls, trustsMachine } from "./secure-context";
import { SystemAuthorities } from "./system-authorities";
import { refineVerificationError } from "./verification-error";

/** Called after the certificate files have been read, so that a wrong file opens no socket. */
type OpenSocket = () => Promise<Socket>;

const systemAuthorities = new SystemAuthorities();

/** The TLS set-up of one connection. */
export class TlsClient {
  private readonly cache = new Map<string, { readonly version: string; readonly loading: Promise<LoadedTls> }>();

  constructor(
    private readonly secret: SessionContext["secret"],
    private readonly host: Pick<RouteHost, "timeout" | "usesSystemCertificates">,
  ) {}

  connect(destination: Destination, open: OpenSocket, signal: AbortSignal): Promise<TLSSocket> {
    return this.handshake(destination, open, signal, true);
  }

  /** Like `connect`, but also completes with an untrusted server, to show its certificate. Send nothing on the socket. */
  inspect(destination: Destination, open: OpenSocket, signal: AbortSignal): Promise<TLSSocket> {
    return this.handshake(destination, open, signal, false);
  }

  /** Reads the files once, and again after they have changed. If a caller gives up, reading continues for the others. */
  async load(tls: TlsSettings, signal: AbortSignal): Promise<LoadedTls> {
    const usesSystem = trustsMachine(tls) && this.host.usesSystemCertificates?.() !== false;
    const system = usesSystem ? await systemAuthorities.get(this.host.timeout(), signal) : [];
    const noDeadline = () => () => {};
    return endable(text("Certificate files"), signal, () => this.loadCached(tls, system), noDeadline);
  }

  private async loadCached(tls: TlsSettings, system: readonly string[]): Promise<LoadedTls> {
    const files = listCertificateFiles(tls);
    const key = JSON.stringify([files, tls.alsoTrusts, system.length]);
    let version = "";
    for (const file of files) version += `${await readFileVersion(file)};`;
    const cached = this.cache.get(key);
    if (cached?.version === version) return cached.loading;
    const loading = loadTls(tls, this.secret, system);
    this.cache.set(key, { version, loading });
    // The next attempt may have the right password.
    loading.catch(() => this.cache.get(key)?.loading === loading && this.cache.delete(key));
    return loading;
  }

  private async handshake(
    { host, originalHost = host, tls = {} }: Destination,
    open: OpenSocket,
    signal: AbortSignal,
    rejectUnauthorized: boolean,
  ): Promise<TLSSocket> {
    const { context } = await this.load(tls, signal);
    const name = tls.serverName ?? originalHost;
    const socket = await open();
    let peer: Buffer | undefined;
    try {
      const secured = connect({
        socket,
        secureContext: context,
        // Node ignores this beside a context. Without it, VS Code may add the system's authorities to the context.
        ca: [],
        // Always set, since NODE_TLS_REJECT_UNAUTHORIZED changes the default.
        rejectUnauthorized,
        host: name,
        // SNI does not allow IP addresses.
        ...(isIP(name) === 0 && { servername: name }),
        ...(tls.protocol && { ALPNProtocols: [tls.protocol] }),
        checkServerIdentity: (_, certificate) => checkName(name, tls, certificate),
      });
      // Node's own listener destroys the socket of an untrusted server, and its certificate with it.
      secured.prependOnceListener("secure", () => {
        peer = secured.getPeerCertificate()?.raw;
      });
      await untilReady(secured, "secureConnect", signal);
      const refined = refineVerificationError(String(secured.authorizationError), peer, Date.now());
      if (refined) secured.authorizationError = refined;
      return secured;
    } catch (error) {
      socket.destroy();
      throw refineVerificationError(errorCode(error), peer, Date.now()) ?? error;
    }
  }
}

/** Node calls this only after it has verified the authority. */
function checkName(name: string, tls: TlsSettings, certificate: PeerCertificate): Error | undefined {
  if (tls.verifyHostname === false) return undefined;
  const hasOtherName = tls.otherNames?.some((other) => !checkServerIdentity(other, certificate));
  return hasOtherName ? undefined : checkServerIdentity(name, certificate);
}
