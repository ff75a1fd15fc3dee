// @needs redis sshd @window:mixed

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { SSH_PASSPHRASE, type SshServers, startSshServers } from "../../dev/servers/access/sshd";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";

describe("SSH logins in the workbench", () => {
  let ssh: SshServers;
  let workbench: SharedWorkbench;
  const knownHosts = () => join(ssh.dir, "new_hosts");

  before(async () => {
    ssh = await startSshServers();
    const connections = [{ system: "redis", url: `redis://redis.corp.test:${servers().redis.port}` }];
    const profiles = [
      { name: "locked", ssh: "locked", sshConfig: ssh.config, connections },
      {
        name: "unknown",
        ssh: "twohops",
        sshConfig: ssh.configWith("Host twohops", `UserKnownHostsFile ${knownHosts()}`),
        connections,
      },
    ];
    workbench = await useSharedWindow({ settings: { "clusterObserver.profiles": profiles } });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    await ssh?.stop();
  });

  const redisView = () => workbench.view("Redis", { alone: true });
  const open = async (profile: string) =>
    (await (await redisView()).row(profile)).locator(".monaco-tl-twistie").click();

  async function shows(text: RegExp): Promise<void> {
    const view = await redisView();
    await eventually(
      `${text} in the tree`,
      () => view.rows(),
      (rows) => rows.some(({ label }) => text.test(label)),
    );
  }

  const hasTunnels = (count: number) =>
    eventually(
      `${count} connections to the jump host`,
      async () => ssh.connections(),
      (open) => open === count,
    );

  it("asks for a passphrase, and after a cancellation only on Refresh", async () => {
    await open("locked");
    await workbench.quickInput.asks("SSH login to locked");
    await workbench.picture("ssh-passphrase");
    await workbench.quickInput.cancel();
    await shows(/login to the SSH host locked was canceled/);
    await workbench.picture("ssh-canceled");
    assert.equal(ssh.logins(), 0);

    await (await redisView()).press("Refresh All");
    await workbench.quickInput.asks("SSH login to locked");
    await workbench.quickInput.answer(SSH_PASSPHRASE);
    await shows(/^db0/);
    assert.equal(ssh.logins(), 1);
  });

  it("shows an unknown host key during Test Connection, and ends the tunnel with the window", async () => {
    await (await redisView()).collapse("locked");
    await (await redisView()).menu("unknown", "Test Connection");
    await workbench.page.locator(".monaco-dialog-box").waitFor();
    await workbench.picture("ssh-host-key");
    assert.match(await workbench.dialog("Continue"), /fingerprint is SHA256:/);
    await workbench.quickInput.says("Test Again");
    assert.match((await workbench.quickInput.choices()).join("\n"), /Route through[\s\S]*Login[\s\S]*Done/);
    await workbench.picture("ssh-tested");
    await workbench.quickInput.cancel();
    assert.match(readFileSync(knownHosts(), "utf8"), /ssh-ed25519/);

    await open("unknown");
    await shows(/^db0/);
    await hasTunnels(1);
    await workbench.page.goto("about:blank");
    await hasTunnels(0);
  });
});
