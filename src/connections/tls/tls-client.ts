import type { Socket } from "node:net";
import { connect, rootCertificates, type TLSSocket } from "node:tls";
import type { Destination } from "../../core/contract/server";
import type { SessionContext } from "../../core/contract/system";
import { untilReady } from "../../systems/kit/socket";
import { readTls, serverNameOf } from "../../systems/kit/tls";

/** The TLS set-up of one connection. */
export class TlsClient {
  constructor(private readonly secret: SessionContext["secret"]) {}

  /** @param open called after the certificate files have been read, so that a wrong file opens no socket */
  async connect(destination: Destination, open: () => Promise<Socket>, signal: AbortSignal): Promise<TLSSocket> {
    const { host, originalHost = host, tls = {} } = destination;
    const { ca, servername = originalHost, ...options } = await readTls(tls);
    const trusted = ca && { ca: [...(tls.trustsOnlyCa ? [] : rootCertificates), ca] };
    const passphrase = options.key && (await this.secret("keyPassword"));
    const names = { ...serverNameOf(servername), host: servername };
    return untilReady(
      connect({ socket: await open(), ...options, ...trusted, ...names, passphrase }),
      "secureConnect",
      signal,
    );
  }
}
