import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { Endpoint } from "../../../../src/systems/hdfs/client/endpoint";
import { encodePath } from "../../../../src/systems/hdfs/client/path";
import { readRedirect, withRange } from "../../../../src/systems/hdfs/client/redirect";
import { formatHostPort, toHostMap } from "../../../../src/systems/kit/fields";

const base: Endpoint = { protocol: "http:", host: "nn", port: 9870, prefix: "" };
const read = (location: string, path: readonly string[], map = {}, from = base, operation = "OPEN") => {
  const redirect = readRedirect(location, { from, operation, path }, toHostMap(map));
  return [formatHostPort(redirect.origin), redirect.target];
};

describe("the redirect to a DataNode", () => {
  it("gives its host and query, mapped by the host map", () => {
    const location = "http://dn:9864/webhdfs/v1/user/a?op=OPEN&delegation=XYZ&namenoderpcaddress=nn:8020&offset=0";
    const target = "/webhdfs/v1/user/a?op=OPEN&delegation=XYZ&namenoderpcaddress=nn:8020&offset=0";
    assert.deepEqual(read(location, ["user", "a"]), ["dn:9864", target]);
    assert.deepEqual(read(location, ["user", "a"], { dn: "localhost:1" }), ["localhost:1", target]);
  });

  it("keeps our own path where the server has normalised it", async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom("back\\slash", "..;", "e\u0301", "\u00e9", "A\u030a", "\ud55c\uae00", "\u1112\u1161\u11ab"),
        (name) => {
          const location = `http://dn:9864/webhdfs/v1/d/${encodeURIComponent(name.normalize("NFC"))}?op=OPEN&offset=0`;
          assert.deepEqual(read(location, ["d", name]), [
            "dn:9864",
            `/webhdfs/v1${encodePath(["d", name])}?op=OPEN&offset=0`,
          ]);
        },
      ),
    );
  });

  it("takes a gateway's own address as it is", () => {
    assert.deepEqual(read("https://knox:8443/gateway/default/webhdfs/data/v1/x?_=AAAA", ["user", "a"]), [
      "knox:8443",
      "/gateway/default/webhdfs/data/v1/x?_=AAAA",
    ]);
    assert.deepEqual(read("/webhdfs/v1/user/a?op=OPEN", ["user", "a"]), ["nn:9870", "/webhdfs/v1/user/a?op=OPEN"]);
  });

  it("is none where it is not of the web", () => {
    for (const odd of ["file:///etc/passwd", "http://", "javascript:alert(1)"])
      assert.throws(() => read(odd, ["a"]), { code: "protocol" }, odd);
  });

  it("never leads from https to http, unless the profile allows it", () => {
    const secure: Endpoint = { ...base, protocol: "https:" };
    const location = "http://dn:9864/webhdfs/v1/a?op=OPEN&delegation=XYZ";
    assert.throws(() => read(location, ["a"], {}, secure), { code: "forbidden", message: /allowHttpDataNodes/ });
    assert.throws(() => read(location, ["a"], { dn: "localhost:1" }, secure), { code: "forbidden" });
    assert.equal(read(location, ["a"], {}, { ...secure, allowHttpDataNodes: true })[0], "dn:9864");
    assert.equal(read(location.replace("http:", "https:"), ["a"], {}, secure)[0], "dn:9864");
    assert.equal(read(location.replace("http:", "https:"), ["a"])[0], "dn:9864");
  });

  it("leads to WebHDFS, and to the operation that was asked", () => {
    const gateway: Endpoint = { ...base, prefix: "/hadoop/east" };
    for (const front of ["/webhdfs/v1", "/hadoop/east/webhdfs/v1", "/gateway/default/webhdfs/v1"])
      assert.equal(read(`${front}/a?op=open&offset=0`, ["a"], {}, gateway)[1], `${front}/a?op=open&offset=0`);
    for (const target of [
      "/jenkins/createItem?name=x&mode=copy",
      "/jenkins/createItem?op=OPEN",
      "/jenkins/webhdfs/v1/a?op=OPEN",
      "/webhdfs/v1x/a?op=OPEN",
      "/webhdfs/v1/../../jenkins/createItem?op=OPEN",
      "/webhdfs/v1/%2e%2e/%2e%2e/jenkins/createItem?op=OPEN",
      "/webhdfs/v1/..%2f..%2fjenkins/createItem?op=OPEN",
      "/gateway/default/webhdfs/data/v1/..;/..;/..;/jenkins/createItem?_=A",
      "/gateway/default/webhdfs/data/v1/..%5c..%5cjenkins?_=A",
      "/webhdfs/v1/%ff?op=OPEN",
      "/webhdfs/v1/a",
      "/webhdfs/v1/a?op=DELETE",
      "/webhdfs/v1/a?op=OPEN&OP=DELETE",
      "/webhdfs/v1/a?_=AAAA&op=DELETE",
    ])
      assert.throws(() => read(`http://ci${target}`, ["a"], {}, gateway), { code: "protocol" }, target);
    assert.throws(() => read("/webhdfs/v1/a?op=OPEN", ["a"], {}, base, "CREATE"), { code: "protocol" });
  });

  it("can ask for other bytes unless the offset is hidden", () => {
    const redirect = { origin: base, target: "/a?op=OPEN&offset=5&length=10" };
    assert.equal(withRange(redirect, 77, 5)?.target, "/a?op=OPEN&offset=77&length=5");
    assert.equal(withRange({ origin: base, target: "/a?_=AAAA" }, 77, 5), undefined);
  });
});
