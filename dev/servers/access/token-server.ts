import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import Provider from "oidc-provider";

export const CLIENT_ID = "my-observer";
export const CLIENT_SECRET = "Zq7-a+b c%~client.secret";
export const AUDIENCE = "kafka";

export interface TokenServer {
  /** its endpoints are `/token` and `/jwks` */
  readonly issuer: string;
  /** all tokens so far */
  readonly issued: readonly string[];
  /** lifetime of the next tokens */
  seconds: number;
  stop(): void;
}

/** An OAuth server on 127.0.0.1 that issues signed JWTs to one client, with the scope `read`. */
export async function startTokenServer(): Promise<TokenServer> {
  const http = createServer();
  await once(http.listen(0, "127.0.0.1"), "listening");
  const issued: string[] = [];
  const server: TokenServer = {
    issuer: `http://127.0.0.1:${(http.address() as AddressInfo).port}`,
    issued,
    seconds: 3_600,
    stop: () => http.close().closeAllConnections(),
  };
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const grant = { grant_types: ["client_credentials"], response_types: [], redirect_uris: [], scope: "read" };
  const provider = new Provider(server.issuer, {
    jwks: { keys: [privateKey.export({ format: "jwk" })] },
    ttl: { ClientCredentials: () => server.seconds },
    scopes: ["read", "admin"],
    clients: [{ client_id: CLIENT_ID, client_secret: CLIENT_SECRET, ...grant }],
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        defaultResource: () => "urn:kafka",
        getResourceServerInfo: () => ({ scope: "read", audience: AUDIENCE, accessTokenFormat: "jwt" }),
      },
    },
  });
  provider.on("grant.success", ({ body }) => issued.push((body as { access_token: string }).access_token));
  http.on("request", provider.callback());
  return server;
}
