import type { IncomingHttpHeaders } from "node:http";
import { getOrCreate } from "../../../core/collections/group-by";
import { remembered } from "../../../core/secrets/known-secrets";
import { formatHostPort } from "../../kit/fields";
import type { Endpoint } from "../client/endpoint";

/** Knox's KNOXSESSIONID or JSESSIONID, and Hadoop's own. Others, such as a load balancer's, may change with each response. */
const SESSION_COOKIE = /^\s*((?:KNOX|J)SESSIONID|hadoop\.auth)=([^;]*)/;

/** The session cookies of each endpoint. They go back to that endpoint only, whatever their Domain says. */
export class SessionCookies {
  private readonly cookies = new Map<string, Map<string, string>>();

  /** The Cookie header. */
  get(endpoint: Endpoint): string | undefined {
    const cookies = [...(this.cookies.get(endpointKey(endpoint)) ?? [])];
    return cookies.map(([name, value]) => `${name}=${value}`).join("; ") || undefined;
  }

  update(endpoint: Endpoint, headers: IncomingHttpHeaders): void {
    for (const header of headers["set-cookie"] ?? []) {
      const [, name, value = ""] = SESSION_COOKIE.exec(header) ?? [];
      if (!name) continue;
      const cookies = getOrCreate(this.cookies, endpointKey(endpoint), () => new Map<string, string>());
      if (/^("")?$/.test(value) || /;\s*max-age=(0|-\d+)\s*(;|$)/i.test(header)) cookies.delete(name);
      else {
        // A server that renews its cookie with each response must not fill the list of secrets.
        if (!cookies.has(name)) remembered(value);
        cookies.set(name, value);
      }
    }
  }

  delete(endpoint: Endpoint): void {
    this.cookies.delete(endpointKey(endpoint));
  }
}

const endpointKey = (endpoint: Endpoint): string =>
  `${endpoint.protocol}//${formatHostPort(endpoint)}${endpoint.prefix}`;
