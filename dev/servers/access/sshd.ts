import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, chownSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { onPath } from "../../../scripts/programs.mjs";
import { type Daemon, freePort, isListening, launch, stop, waitUntil } from "../process";
import { FAR_HOSTS, hostsEnvironment } from "./proxy-hosts";

export const SSH_PASSPHRASE = "open-sesame-key";
export const SSH_PASSWORD = "open-sesame-login";
/** from `openssl passwd -6 -salt example` */
const PASSWORD_HASH =
  "$6$example$fpp58VpqemAIPiVxvvJtLS3Fap7gFI/nDcyLG1xPQquFas17AkwXS/laVb7JG/Qkg3hVK5e9bm13GDNYOQlce/";
const USER = "tester";
const NOBODY = 65_534;
const isRoot = process.getuid?.() === 0;

/**
 * Two SSH servers on 127.0.0.1. Only the jump host resolves the inner one, and only that resolves the far hosts.
 * Aliases of the inner one: `twohops` through the jump host; `onehop`; `locked`, with a passphrase; `password`.
 */
export interface SshServers {
  /** for the field `sshConfig` */
  readonly config: string;
  readonly dir: string;
  /** Writes another configuration, in which these lines take precedence. */
  configWith(...lines: string[]): string;
  /** the number of successful logins to the inner server */
  logins(): number;
  /** Cuts all connections to the jump host, as a network failure would. */
  drop(): void;
  /** the number of open connections to the jump host */
  connections(): number;
  stop(): Promise<void>;
}

export async function startSshServers(hosts: readonly string[] = FAR_HOSTS): Promise<SshServers> {
  // Started by root, sshd runs as nobody, who cannot enter a private TMPDIR such as the extension host's.
  const dir = mkdtempSync(join(isRoot ? "/tmp" : tmpdir(), "sshd-"));
  chmodSync(dir, 0o755);
  writeKeys(dir);
  const [jumpPort, innerPort] = [await freePort(), await freePort()];
  const daemons = [
    await startSshd(dir, "jump", jumpPort, ["inner.corp.test"]),
    await startSshd(dir, "inner", innerPort, hosts),
  ];
  const relay = await startRelay(jumpPort);
  let configs = 0;
  const configWith = (...lines: string[]) =>
    write(dir, `config-${configs++}`, [...lines, clientConfig(dir, relay.port, innerPort)]);
  const drop = () => {
    for (const socket of relay.sockets) socket.destroy();
  };
  return {
    dir,
    config: configWith(),
    configWith,
    drop,
    connections: () => relay.sockets.size,
    logins: () => readFileSync(join(dir, "inner.log"), "utf8").match(/^Accepted /gm)?.length ?? 0,
    async stop() {
      relay.server.close();
      drop();
      await Promise.all(daemons.map((daemon) => stop(daemon)));
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

function write(dir: string, name: string, lines: readonly string[]): string {
  writeFileSync(join(dir, name), `${lines.join("\n")}\n`);
  return join(dir, name);
}

function writeKeys(dir: string): void {
  const generate = (name: string, passphrase = "") => {
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-a", "1", "-N", passphrase, "-f", join(dir, name)]);
    return readFileSync(join(dir, `${name}.pub`), "utf8").trim();
  };
  write(dir, "known_hosts", [`jump,inner ${generate("id_host")}`]);
  write(dir, "authorized_keys", [generate("id_plain"), generate("id_locked", SSH_PASSPHRASE)]);
}

/** Never as root, where sshd needs a system user and /run/sshd. The account exists only in nss_wrapper's files. */
async function startSshd(dir: string, name: string, port: number, hosts: readonly string[]): Promise<Daemon> {
  const { uid, gid } = isRoot ? { uid: NOBODY, gid: NOBODY } : userInfo();
  chownSync(join(dir, "id_host"), uid, gid);
  const config = write(dir, `${name}.conf`, [
    `ListenAddress 127.0.0.1:${port}`,
    `HostKey ${dir}/id_host`,
    `AuthorizedKeysFile ${dir}/authorized_keys`,
    "KexAlgorithms curve25519-sha256",
    "StrictModes no",
    "PidFile none",
    "MaxSessions 0",
    "KbdInteractiveAuthentication no",
  ]);
  const env = {
    ...hostsEnvironment(dir, name, hosts),
    NSS_WRAPPER_PASSWD: write(dir, "passwd", [`${USER}:${PASSWORD_HASH}:${uid}:${gid}::${dir}:/bin/false`]),
    NSS_WRAPPER_GROUP: write(dir, "group", [`${USER}:x:${gid}:`]),
  };
  const sshd = onPath("sshd") ?? "/usr/sbin/sshd";
  const args = [...(isRoot ? [`--reuid=${uid}`, `--regid=${gid}`, "--clear-groups", sshd] : []), "-Def", config];
  const daemon = await launch({ name, dir, command: isRoot ? "setpriv" : sshd, args, env });
  await waitUntil(daemon, () => isListening(port));
  return daemon;
}

async function startRelay(target: number) {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: "127.0.0.1", port: target, noDelay: true });
    const close = () => {
      sockets.delete(near.destroy());
      far.destroy();
    };
    sockets.add(near);
    for (const socket of [near, far]) socket.on("error", close).on("close", close);
    near.pipe(far).pipe(near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { server, sockets, port: (server.address() as AddressInfo).port };
}

const clientConfig = (dir: string, jumpPort: number, innerPort: number): string => `
Host jump
  Port ${jumpPort}
  HostKeyAlias jump
Host twohops
  HostName inner.corp.test
  ProxyJump jump
Host locked
  IdentityFile ${dir}/id_locked
Host password
  PreferredAuthentications password
Host * !locked
  IdentityFile ${dir}/id_plain
Host *
  HostName 127.0.0.1
  Port ${innerPort}
  HostKeyAlias inner
  User ${USER}
  PreferredAuthentications publickey
  IdentitiesOnly yes
  IdentityAgent none
  GlobalKnownHostsFile /dev/null
  UserKnownHostsFile ${dir}/known_hosts`;
