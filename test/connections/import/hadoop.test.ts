import assert from "node:assert/strict";
import { importProject } from "./project";

function site(properties: Record<string, string>): string {
  const elements = Object.entries(properties).map(
    ([name, value]) => `<property><name>${name}</name><value> ${value} </value></property>`,
  );
  return `<configuration>${elements.join("\n")}</configuration>`;
}

describe("importing Hadoop configuration", () => {
  it("reads nameservices with HA, HTTPS, Kerberos and variables", async () => {
    const { values, details } = await importProject({
      "core-site.xml": site({ "hadoop.security.authentication": "kerberos", domain: `\${env.DOMAIN:-example}` }),
      "hdfs-site.xml": site({
        "dfs.nameservices": "a, b",
        "dfs.http.policy": "HTTPS_ONLY",
        "dfs.ha.namenodes.a": "1,2",
        "dfs.namenode.https-address.a.1": `one.\${domain}:1`,
        "dfs.namenode.https-address.a.2": "0.0.0.0:2",
        "dfs.namenode.rpc-address.a.2": "two:8020",
        "dfs.namenode.rpc-address.b": "three:8020",
      }),
    });
    assert.deepEqual(values, [
      { url: "https://one.example:1", standby: ["https://two:2"], auth: "kerberos" },
      { url: "https://three:9871", auth: "kerberos" },
    ]);
    assert.match(details, /Uses your Kerberos ticket.*assumed to be 9871/);
  });

  it("takes the host of the default file system only if that is HDFS", async () => {
    const { targets } = await importProject({
      "a/core-site.xml": site({ "fs.defaultFS": "hdfs://one:8020/" }),
      "b/core-site.xml": site({ "fs.defaultFS": "s3a://bucket" }),
    });
    assert.deepEqual(targets, ["http://one:9870"]);
  });
});
