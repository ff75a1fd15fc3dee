import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { type Daemon, freePort, isListening, launch, stop, waitUntil } from "../process";

export const REALM = "CORP.TEST";
export const KERBEROS_USER = "alice";

/** MIT's KDC on 127.0.0.1, with its own configuration and ticket cache. It never uses those of the machine. */
export class Kdc {
  /** has the keys of all principals */
  readonly keytab: string;
  /** the variables that point a client at this realm */
  readonly env: Readonly<Record<string, string>>;
  readonly javaOption: string;
  private readonly cache: string;
  private daemon?: Daemon;

  private constructor(
    private readonly dir: string,
    readonly port: number,
  ) {
    this.keytab = join(dir, "all.keytab");
    this.cache = join(dir, "tickets");
    const config = join(dir, "krb5.conf");
    this.javaOption = `-Djava.security.krb5.conf=${config}`;
    this.env = {
      KRB5_CONFIG: config,
      KRB5_KDC_PROFILE: config,
      KRB5CCNAME: `FILE:${this.cache}`,
      KRB5_CLIENT_KTNAME: join(dir, "absent.keytab"),
    };
  }

  /** Creates a realm with the user and these service principals, and starts its KDC. */
  static async create(dir: string, services: readonly string[]): Promise<Kdc> {
    const kdc = new Kdc(dir, await freePort());
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, "krb5.conf"), configuration(dir, kdc.port));
    await kdc.run("kdb5_util", "create", "-s", "-P", "example");
    const principals = [KERBEROS_USER, ...services];
    for (const principal of principals) await kdc.run("kadmin.local", "addprinc", "-randkey", principal);
    await kdc.run("kadmin.local", "ktadd", "-k", kdc.keytab, ...principals);
    await kdc.start();
    return kdc;
  }

  async start(): Promise<void> {
    this.daemon ??= await launch({ name: "kdc", dir: this.dir, command: "krb5kdc", args: ["-n"], env: this.toolEnv });
    await waitUntil(this.daemon, () => isListening(this.port));
  }

  async stop(): Promise<void> {
    if (this.daemon) await stop(this.daemon);
    this.daemon = undefined;
  }

  /** Replaces all of the user's tickets. */
  async kinit(lifetime = "8h"): Promise<void> {
    this.kdestroy();
    await this.run("kinit", "-l", lifetime, "-kt", this.keytab, KERBEROS_USER);
  }

  kdestroy(): void {
    rmSync(this.cache, { force: true });
  }

  async expireTicket(): Promise<void> {
    await this.kinit("1s");
    // Kerberos counts whole seconds.
    await sleep(2_100);
  }

  /** Shifts the client's clock until the next kinit, through the time offset in the header of the ticket cache. */
  skewClock(seconds: number): void {
    const cache = readFileSync(this.cache);
    cache.writeInt32BE(seconds, 8);
    writeFileSync(this.cache, cache);
  }

  /** Runs one of MIT's tools in this realm. */
  async run(tool: string, ...args: string[]): Promise<string> {
    return (await promisify(execFile)(tool, args, { env: this.toolEnv })).stdout;
  }

  private get toolEnv(): NodeJS.ProcessEnv {
    return { ...process.env, ...this.env, PATH: [process.env.PATH, "/usr/sbin"].join(delimiter) };
  }
}

const configuration = (dir: string, port: number): string => `[libdefaults]
default_realm = ${REALM}
dns_lookup_kdc = false
dns_lookup_realm = false
dns_uri_lookup = false
dns_canonicalize_hostname = false
qualify_shortname = ""
rdns = false
udp_preference_limit = 1

[realms]
${REALM} = {
  kdc = 127.0.0.1:${port}
  kdc_listen = 127.0.0.1:${port}
  kdc_tcp_listen = 127.0.0.1:${port}
  database_name = ${join(dir, "principals")}
  key_stash_file = ${join(dir, "stash")}
}
`;
