import assert from "node:assert/strict";
import * as fc from "fast-check";
import { findGroup, listBindings, parseContainers, parseDetails } from "../../../src/connections/containers/container";
import { composeService, toContainers } from "../../support/containers/engine-forms";

const Id = "c0".repeat(32);

function parse(members: object) {
  const [container] = parseContainers([{ Id, ...members }]);
  assert.ok(container);
  return container;
}

const composeLabels = (folder: string | undefined, files: string) => ({
  "com.docker.compose.project": "shop",
  "com.docker.compose.service": "redis",
  "com.docker.compose.project.working_dir": folder,
  "com.docker.compose.project.config_files": files,
});

describe("a listed container", () => {
  it("may have null for each member", () => {
    const one = parse({ Names: null, Ports: null, Labels: null, State: null, NetworkSettings: { Networks: null } });
    assert.deepEqual([one.name, one.state, one.ports, one.networks], ["c0c0c0c0c0c0", "stopped", [], []]);
  });

  it("is left out without a valid ID", () => {
    assert.deepEqual(parseContainers([null, {}, { Id: "../images" }, { Id: 7 }]), []);
  });

  it("has its own name, and not that of a link", () => {
    assert.equal(parse({ Names: ["/web/db", "/db"] }).name, "db");
  });

  it("is up only while it has its ports", () => {
    const states = { running: "running", stopping: "running", paused: "paused", restarting: "restarting" };
    for (const [State, expected] of Object.entries(states)) assert.equal(parse({ State }).state, expected);
    for (const State of ["created", "removing", "exited", "dead"]) assert.equal(parse({ State }).state, "stopped");
  });

  it("has only TCP ports, and none is published at port 0", () => {
    const Ports = ["udp", "sctp", "tcp"].map((Type) => ({ Type, PrivatePort: 11_211, PublicPort: 0, IP: "" }));
    assert.deepEqual(parse({ Ports }).ports, [{ port: 11_211, hostPort: undefined, hostAddress: "" }]);
  });

  it("has no address in the host's network", () => {
    assert.deepEqual(parse({ NetworkSettings: { Networks: { host: { IPAddress: "" } } } }).networks, []);
  });

  it("has the same bindings in any order, and others after a new port", () => {
    const bind = (...ports: readonly number[]) =>
      listBindings(parse({ Ports: ports.map((PublicPort) => ({ Type: "tcp", PrivatePort: 6379, PublicPort })) }));
    assert.equal(bind(7001, 7002), bind(7002, 7001));
    assert.notEqual(bind(7001), bind(7002));
  });

  it("has absolute Compose files, in the style of its folder", () => {
    const listFiles = (folder: string, files: string) => parse({ Labels: composeLabels(folder, files) }).compose?.files;
    assert.deepEqual(listFiles("/src/shop", "compose.yml,../base.yml"), ["/src/shop/compose.yml", "/src/base.yml"]);
    assert.deepEqual(listFiles("C:\\src\\shop", "C:\\src\\shop\\compose.yml"), ["C:\\src\\shop\\compose.yml"]);
  });

  it("is no service if it has only inherited the labels of an image that Compose built", () => {
    assert.equal(parse({ Labels: composeLabels(undefined, "") }).compose, undefined);
  });

  it("is not in the group of a project with the same name in another folder", () => {
    const services = [composeService("/a/shop", "redis"), composeService("/a/shop", "kafka")];
    const [redis, kafka, clone] = toContainers(...services, composeService("/b/shop", "redis")).map(findGroup);
    assert.deepEqual(redis, kafka);
    assert.notEqual(redis?.key, clone?.key);
  });
});

describe("the parsers of an engine's responses", () => {
  // An object with its own `toString` cannot be converted to a number or a text.
  const anything = fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.constant({ toString: null }));
  const or = (usual: fc.Arbitrary<unknown>) => fc.oneof({ arbitrary: usual, weight: 4 }, anything);
  const members = (...names: readonly string[]) => Object.fromEntries(names.map((name) => [name, anything]));
  const network = fc.record({
    ...members("IPPrefixLen", "Gateway", "GlobalIPv6Address", "Aliases", "DNSNames"),
    IPAddress: or(fc.ipV4()),
  });
  const labels = Object.keys(composeLabels("", "")).map((name) => [name, or(fc.string())] as const);
  /** Plain random JSON would never get past the ID, so the members are in their places. */
  const response = fc.record({
    ...members("Names", "Image", "State", "Created"),
    Id: or(fc.constant(Id)),
    Ports: or(
      fc.array(or(fc.record({ ...members("IP", "PublicPort"), PrivatePort: or(fc.nat()), Type: fc.constant("tcp") })), {
        maxLength: 3,
      }),
    ),
    Labels: or(fc.record(Object.fromEntries(labels))),
    NetworkSettings: or(fc.record({ Networks: or(fc.record({ bridge: or(network) })) })),
    Config: or(fc.record(members("Hostname", "Entrypoint", "Cmd", "Env"))),
  });

  it("take any JSON, and give only valid ports, prefixes and texts", async () => {
    const property = fc.property(or(response), (value) => {
      for (const { ports, networks } of parseContainers([value])) {
        for (const { port } of ports) assert.ok(Number.isInteger(port) && port > 0 && port < 65_536);
        for (const { prefixLength } of networks) assert.ok(prefixLength > 0 && prefixLength <= 32);
      }
      for (const part of Object.values(parseDetails(value)).flat()) assert.equal(typeof part, "string");
    });
    await fc.assert(property, { numRuns: 200 });
  });
});
