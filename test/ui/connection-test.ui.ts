// @needs redis openssl @window:redis

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { connect, createServer, type Server, type Socket } from "node:net";
import { createServer as createSecureServer } from "node:tls";
import { Authority } from "../../dev/servers/certificates";
import { freePort } from "../../dev/servers/process";
import { servers } from "../../dev/servers/shared";
import { eventually } from "../support/eventually";
import { screenshotOnFailure } from "../workbench/screenshot-on-failure";
import { type SharedWorkbench, useSharedWindow } from "../workbench/shared-window";

// Connections that fail at different steps are tested and corrected in the workbench.
describe("the test of a connection in the workbench", () => {
  const open = new Set<Socket>();
  const listening: Server[] = [];
  let authority: Authority;
  let workbench: SharedWorkbench;

  const keep = (socket: Socket): Socket => {
    open.add(socket);
    return socket.on("error", () => socket.destroy()).on("close", () => open.delete(socket));
  };

  async function listen(server: Server): Promise<number> {
    listening.push(server);
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const address = server.address();
    assert.ok(typeof address === "object" && address);
    return address.port;
  }

  before(async () => {
    authority = new Authority();
    authority.sign("localhost");
    const cert = authority.read("localhost.crt");
    const key = authority.read("localhost.key");
    // A TLS proxy in front of the real Redis, which has no TLS itself.
    const secured = createSecureServer({ cert, key }, (socket) => {
      const redis = keep(connect(servers().redis.port, "127.0.0.1"));
      keep(socket).pipe(redis).pipe(socket);
      socket.on("close", () => redis.destroy());
    });
    secured.on("tlsClientError", () => {});
    // A server that never answers. It reads, so that it notices when the client disconnects.
    const mute = createServer((socket) => void keep(socket).resume());
    const [tlsPort, mutePort, deadPort] = [await listen(secured), await listen(mute), await freePort()];
    const redis = (name: string, url: string) => ({ system: "redis", name, url });
    const keyStore = authority.file("client.p12");
    const files = ["-in", authority.file("localhost.crt"), "-inkey", authority.file("localhost.key")];
    execFileSync("openssl", ["pkcs12", "-export", ...files, "-out", keyStore, "-passout", "pass:store-pw-71c"]);
    const connections = [
      { ...redis("store", `rediss://localhost:${tlsPort}`), ca: authority.file("ca.crt"), keyStore },
      redis("plain", `redis://localhost:${servers().redis.port}`),
      redis("secured", `rediss://localhost:${tlsPort}`),
      redis("unsaid", `redis://localhost:${tlsPort}`),
      redis("mute", `redis://localhost:${mutePort}`),
      redis("dead", `redis://localhost:${deadPort}`),
    ];
    const profiles = [{ name: "staging", color: "green", connections }];
    workbench = await useSharedWindow({
      settings: {
        "clusterObserver.profiles": profiles,
        // Longer than a test waits, so that only canceling can close the socket to the mute server.
        "clusterObserver.timeout": 300,
      },
    });
  });

  afterEach(screenshotOnFailure(() => workbench));

  after(async () => {
    await workbench?.close();
    for (const socket of open) socket.destroy();
    for (const server of listening) server.close();
    authority?.remove();
  });

  async function test(name: string): Promise<void> {
    const view = await workbench.view("Cluster Observer");
    await view.menu(["staging", name], "Test Connection");
    await workbench.quickInput.asks(`Test Connection: staging › ${name}`);
  }

  /** The labels after the test has ended. */
  const ended = () =>
    eventually(
      "the end of the test",
      () => workbench.quickInput.choices(),
      (labels) => labels.some((label) => /Test Again/.test(label)),
    );

  it("walks to a server that answers, and leaves no connection open", async () => {
    await test("plain");
    const labels = (await ended()).join("\n");
    assert.match(
      labels,
      /DNS lookup of localhost[\s\S]*Connection to localhost:\d+[\s\S]*Login and protocol[\s\S]*Done/,
    );
    await workbench.picture("connection-test-well");
    await workbench.quickInput.accept();
    await workbench.quickInput.closed();
  });

  it("stops where nothing listens, and says what to change", async () => {
    await test("dead");
    const labels = (await ended()).join("\n");
    assert.match(labels, /Start it, or correct the port/);
    assert.doesNotMatch(labels, /Login/);
    await workbench.picture("connection-test-dead");
    await workbench.quickInput.cancel();
  });

  it("leads to the field that mends it, and tests again with what was confirmed", async () => {
    await test("secured");
    assert.match((await ended()).join("\n"), /set its PEM file/);
    await workbench.picture("connection-test-authority");
    await workbench.quickInput.accept();
    await workbench.quickInput.asks("Edit Profile “staging”: Redis › Certificate authority");
    await workbench.quickInput.answer(authority.file("ca.crt"));
    await workbench.quickInput.asks("Test Connection: staging › secured");
    assert.match((await ended()).join("\n"), /TLS with[\s\S]*Login and protocol[\s\S]*Done/);
    await workbench.picture("connection-test-mended");
    await workbench.quickInput.accept();
    await workbench.quickInput.closed();
  });

  it("asks for the password of a key store, and connects with it", async () => {
    await test("store");
    assert.match((await ended()).join("\n"), /Certificate files[\s\S]*Change “Key store password”/);
    await workbench.picture("connection-test-store");
    await workbench.quickInput.accept();
    await workbench.quickInput.asks("Edit Profile “staging”: Redis › Key store password");
    await workbench.quickInput.answer("store-pw-71c");
    await workbench.quickInput.asks("Test Connection: staging › store");
    assert.match((await ended()).join("\n"), /Certificate files[\s\S]*Login and protocol[\s\S]*Done/);
    await workbench.picture("connection-test-store-opened");
    await workbench.quickInput.accept();
    await workbench.quickInput.closed();
  });

  it("sets one secret at a time, so that the others are kept", async () => {
    await (await workbench.view("Cluster Observer")).menu(["staging", "store"], "Set Password…");
    await workbench.quickInput.says("keyStorePassword");
    await workbench.picture("set-password");
    await workbench.quickInput.pick("Password");
    await workbench.quickInput.asks("staging › store: Password");
    await workbench.quickInput.accept();
    await workbench.quickInput.closed();
    await test("store");
    assert.match((await ended()).join("\n"), /Certificate files[\s\S]*Done/);
    await workbench.quickInput.cancel();
  });

  it("finds TLS where the profile does not speak it", async () => {
    await test("unsaid");
    const labels = (await ended()).join("\n");
    assert.match(labels, /Turn on TLS in the field “url”[\s\S]*Change “URL”/);
    await workbench.picture("connection-test-unsaid");
    await workbench.quickInput.cancel();
  });

  it("ends at once when it is closed", async () => {
    await test("mute");
    await eventually(
      "the login to be under way",
      () => workbench.quickInput.choices(),
      (labels) => labels.some((label) => /Login/.test(label)),
    );
    await workbench.picture("connection-test-running");
    await workbench.quickInput.cancel();
    await eventually(
      "the sockets to be closed",
      async () => open.size,
      (left) => left === 0,
    );
  });

  it("stands in the row that failed, too", async () => {
    const view = await workbench.view("Redis");
    await view.expand("staging › dead");
    await workbench.picture("connection-test-rows");
    await view.menu(["staging › dead"], "Test Connection");
    await ended();
    await workbench.quickInput.cancel();
  });
});
