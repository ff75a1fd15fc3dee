import assert from "node:assert/strict";
import { parseEndpoint } from "../../../../src/systems/hdfs/client/endpoint";
import { formatHostPort } from "../../../../src/systems/kit/fields";
import { isWebAddress } from "../../../../src/systems/kit/web-address";
import { say } from "../../../support/session";

describe("the URL of a NameNode", () => {
  it("gives host, port and the prefix of a gateway", () => {
    const read = (url: string) => {
      const endpoint = parseEndpoint(url);
      assert.ok(isWebAddress(endpoint), url);
      return [endpoint.protocol, formatHostPort(endpoint), endpoint.prefix];
    };
    assert.deepEqual(read("http://localhost:9870"), ["http:", "localhost:9870", ""]);
    assert.deepEqual(read(" http://nn.example.com:9870/ "), ["http:", "nn.example.com:9870", ""]);
    assert.deepEqual(read("http://nn:9870/webhdfs/v1/"), ["http:", "nn:9870", ""]);
    assert.deepEqual(read("https://knox/gateway/default"), ["https:", "knox:443", "/gateway/default"]);
    assert.deepEqual(read("https://knox:8443/gateway/default/webhdfs/v1"), ["https:", "knox:8443", "/gateway/default"]);
    for (const page of ["dfshealth.html", "explorer.html", "webhdfs/v1/user/ann"])
      assert.deepEqual(read(`http://nn:9870/${page}`), ["http:", "nn:9870", ""]);
    assert.deepEqual(read("http://[::1]:9870"), ["http:", "[::1]:9870", ""]);
  });

  it("is refused with the reason", () => {
    const why = (url: string) => {
      const problem = parseEndpoint(url);
      assert.ok(!isWebAddress(problem), url);
      return say(problem);
    };
    assert.match(why("localhost"), /such as http:\/\/localhost:9870/);
    assert.match(why("hdfs://nn:8020"), /HTTP address of the NameNode, such as http:\/\/nn:9870/);
    assert.match(why("webhdfs://nn:50070/a"), /such as http:\/\/nn:50070$/);
    assert.match(why("swebhdfs://nn"), /such as https:\/\/nn:9871$/);
    assert.match(why("ftp://nn"), /http:\/\/ or https:\/\//);
    assert.match(why("http://u:secret@nn:9870"), /username or password/);
    assert.doesNotMatch(why("http://u:secret@nn:9870"), /secret/);
    assert.match(why("http://nn:9870/?op=X"), /not contain \?/);
    assert.match(why("http://nn:0"), /invalid port: 0/);
  });
});
