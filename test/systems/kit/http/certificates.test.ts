// @needs openssl @gate

import assert from "node:assert/strict";
import { Authority } from "../../../../dev/servers/certificates";
import type { Values } from "../../../../src/core/contract/system";
import { hdfs } from "../../../../src/systems/hdfs/system";
import { facts, NEVER } from "../../../support/session";
import { redirectingTo } from "../../hdfs/fake";
import { at, withSession } from "../../hdfs/opened";
import { openedRegistry } from "../../kafka/registry/opened";
import { webServers } from "./web-servers";

describe("the certificates of HTTP servers", () => {
  const serve = webServers();
  let authority: Authority;
  before(() => {
    authority = new Authority();
    for (const name of ["nn.test", "localhost"]) authority.sign(name);
  });
  after(() => authority.remove());

  const mutual = (name: string) => ({
    ca: authority.read("ca.crt"),
    cert: authority.read(`${name}.crt`),
    key: authority.read(`${name}.key`),
    requestCert: true,
  });
  const files = (prefix = "") => ({
    [`${prefix}ca`]: authority.file("ca.crt"),
    [`${prefix}cert`]: authority.file("localhost.crt"),
    [`${prefix}key`]: authority.file("localhost.key"),
  });

  async function readFrom(certified: string, announced: string, mapped: string, more: Values = {}) {
    const { port } = await serve(
      redirectingTo(() => ""),
      mutual(certified),
    );
    const { url } = await serve(
      redirectingTo(() => `https://${announced}:${port}`),
      mutual("nn.test"),
    );
    const values = { url, serverName: "nn.test", hostMap: { [announced]: mapped }, ...files(), ...more };
    const { bytes } = await withSession(values, {}, (session) =>
      session.read(at("f"), { offset: 0, length: 10 }, NEVER),
    );
    assert.equal(Buffer.from(bytes).toString(), "0123456789");
  }

  it("may name a DataNode as it is mapped", () => readFrom("localhost", "dn.test", "localhost"));
  it("may name a DataNode as it is announced", () => readFrom("localhost", "localhost", "127.0.0.1"));
  it("may be shared by NameNode and DataNode", () => readFrom("nn.test", "dn.test", "127.0.0.1"));

  it("may name another DataNode only without host name verification", async () => {
    await assert.rejects(readFrom("localhost", "dn.test", "127.0.0.1"), /DataNode.*another name/);
    await readFrom("localhost", "dn.test", "127.0.0.1", { verifyHostname: false });
  });

  it("keep the meaning of released HDFS profiles", () => {
    const values = { url: "http://hadoop:9870", ca: "/ca.pem", hostMap: { hadoop: "localhost:19864" } };
    assert.equal(hdfs.check?.(values), undefined);
    assert.equal(hdfs.servers?.(values)[0]?.host, "hadoop");
    assert.equal(hdfs.check?.({ ...values, keyStore: "/a.jks" })?.field, "keyStore");
  });

  it("are the registry's own, or else those of the connection", async () => {
    const { url } = await serve((_, response) => response.end("{}"), mutual("nn.test"));
    for (const own of [files(), { ca: authority.file("missing"), ...files("registry.") }]) {
      const registry = openedRegistry({ "registry.url": url, "registry.serverName": "nn.test", ...own });
      assert.deepEqual(facts(await registry.checkLogin(NEVER)), { "Schema registry": "schemas can be read" });
    }
  });
});
