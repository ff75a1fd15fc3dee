import assert from "node:assert/strict";
import type { Container } from "../../../../src/connections/containers/container";
import type { StackName } from "../../../../src/connections/containers/own-stack";
import {
  type ContainerTarget,
  isLocalHost,
  listHolders,
  locateBeside,
  locateClaimedPort,
  locateInStack,
  type PortClaim,
} from "../../../../src/connections/dialer/containers/locate";
import { isFailure } from "../../../../src/core/failure";
import { type ContainerSpec, composeService, idOf, toContainers } from "../../../support/containers/engine-forms";
import { useFolder } from "../../../support/containers/folders";
import { say } from "../../../support/session";

type Options = Parameters<typeof composeService>[2];

const formatTarget = ({ container, port, published }: ContainerTarget): string =>
  `${container.name}:${port}${published ? ` at ${published.host}:${published.port}` : ""}`;

/** The target, or the sentence of the failure. */
const describeResult = (result: Promise<ContainerTarget | undefined>): Promise<string | undefined> =>
  result.then(
    (target) => target && formatTarget(target),
    (error: unknown) => (isFailure(error) ? say(error.what) : Promise.reject(error)),
  );

const listAliases =
  (specs: readonly ContainerSpec[]) =>
  async ({ id }: Container) =>
    specs.find((spec) => idOf(spec) === id)?.aliases ?? [];

describe("the hosts of this machine", () => {
  it("include localhost in any case, but no name that only begins like it", () => {
    assert.deepEqual(["LocalHost", "0.0.0.0", "localhost.invalid"].map(isLocalHost), [true, true, false]);
  });
});

describe("the holders of a port", () => {
  const list = (host: string, spec: Partial<ContainerSpec>) =>
    listHolders(toContainers({ name: "db", ports: { 6379: 7000 }, ...spec }), { host, port: 7000 }).map(formatTarget);

  it("have a container once, although Docker lists IPv4 and IPv6", () => {
    assert.deepEqual(list("localhost", {}), ["db:6379 at 127.0.0.1:7000"]);
  });

  it("have a container only at the address at which it is published", () => {
    for (const host of ["localhost", "LocalHost", "127.0.0.1"])
      assert.deepEqual(list(host, { hostAddress: "127.0.0.1" }), ["db:6379 at 127.0.0.1:7000"], host);
    assert.deepEqual(list("localhost", { hostAddress: "::" }), ["db:6379 at ::1:7000"]);
    assert.deepEqual(list("localhost", { hostAddress: "127.0.0.2" }), []);
    assert.deepEqual(list("127.0.0.2", { hostAddress: "127.0.0.1" }), []);
  });

  it("have no stopped container, whose ports Podman still lists", () => {
    const stopped = toContainers({ name: "db", ports: { 6379: 7000 } }).map((one) => ({
      ...one,
      state: "stopped" as const,
    }));
    assert.deepEqual(listHolders(stopped, { host: "localhost", port: 7000 }), []);
  });
});

describe("locating an address", () => {
  const { at, write } = useFolder();
  const mine = (service: string, options?: Options) => composeService(at("parcels"), service, options);
  const theirs = (service: string, options?: Options) => composeService(at("invoices"), service, options);
  const getStack = () => ({ file: at("parcels/compose.yaml") });

  beforeEach(() => {
    for (const name of ["parcels", "invoices"]) write(`${name}/compose.yaml`);
  });

  describe("that a project claims", () => {
    const ports = { 6379: 6379 };
    const TAKEN = "Port 6379 now belongs to the project invoices. The service redis of parcels is not running.";
    const locate = (specs: readonly ContainerSpec[], claim: Partial<PortClaim> = { service: "redis", port: 6379 }) =>
      describeResult(
        locateClaimedPort(
          { host: "localhost", port: 6379 },
          [{ stack: getStack(), ...claim }],
          toContainers(...specs),
          "parcels",
          "Docker",
        ),
      );

    it("gives its own service", async () => {
      assert.equal(await locate([theirs("redis"), mine("redis", { ports })]), "parcels-redis-1:6379 at 127.0.0.1:6379");
    });

    it("fails if another project has the port while its service is removed or stopped", async () => {
      assert.equal(await locate([theirs("redis", { ports })]), TAKEN);
      assert.equal(await locate([theirs("redis", { ports }), mine("redis", { state: "exited" }), mine("web")]), TAKEN);
    });

    it("fails if a clone with the same name has the port", async () => {
      write("clone/parcels/compose.yaml");
      assert.match(
        (await locate([composeService(at("clone/parcels"), "redis", { ports })])) ?? "",
        /^The container parcels-redis-1 belongs to another folder/,
      );
    });

    it("follows its service to another port, or to none", async () => {
      const other = theirs("redis", { ports });
      assert.equal(
        await locate([other, mine("redis", { ports: { 6379: 6380 } })]),
        "parcels-redis-1:6379 at 127.0.0.1:6380",
      );
      assert.equal(await locate([other, mine("redis")]), "parcels-redis-1:6379");
    });

    it("does not call a running service stopped if its inner port is unknown", async () => {
      const found = await locate([theirs("redis", { ports }), mine("redis")], { service: "redis" });
      assert.equal(found, "Port 6379 now belongs to the project invoices, and not to parcels.");
    });

    it("gives nothing if no container has the port, also for a service in the host's network", async () => {
      assert.equal(await locate([theirs("redis", { ports: { 6379: 6380 } })]), undefined);
      assert.equal(await locate([mine("redis", { networks: {} })]), undefined);
    });

    it("takes a project that -p has named, unless it has reached another or the usual one has containers", async () => {
      const ci = mine("redis", { project: "ci", ports });
      assert.equal(await locate([ci, mine("redis", { project: "review" })]), "ci-redis-1:6379 at 127.0.0.1:6379");
      const taken = TAKEN.replace("invoices", "ci");
      assert.equal(await locate([ci, mine("redis", { state: "exited" })]), taken);
      assert.equal(await locate([ci], { service: "redis", isNamed: true }), taken);
      assert.equal(await locate([ci], { service: "redis", needsUsualProject: true }), taken);
      const claims = [{ stack: getStack(), service: "redis" }];
      const later = locateClaimedPort(
        { host: "localhost", port: 6379 },
        claims,
        toContainers(ci),
        "parcels",
        "Docker",
        "parcels",
      );
      assert.equal(await describeResult(later), taken);
    });

    it("accepts its own proxy, and a container without a project", async () => {
      const proxy = mine("proxy", { ports: { 80: 6379 } });
      assert.equal(await locate([mine("redis"), proxy]), "parcels-proxy-1:80 at 127.0.0.1:6379");
      assert.equal(await locate([{ name: "by-hand", ports }]), "by-hand:6379 at 127.0.0.1:6379");
    });
  });

  describe("in a stack", () => {
    const locate = (host: string, specs: readonly ContainerSpec[], port = 6379, stack: StackName = getStack()) =>
      describeResult(locateInStack({ host, port }, stack, toContainers(...specs), listAliases(specs), "Docker"));
    const NOT_RUNNING = "No container of compose.yaml is running under the name redis.";

    it("gives the service at its random port, and not that of another project", async () => {
      const all = [theirs("redis", { ports: { 6379: 6379 } }), mine("redis", { ports: { 6379: 32_771 } })];
      assert.equal(await locate("redis", all), "parcels-redis-1:6379 at 127.0.0.1:32771");
    });

    it("knows each name of a container", async () => {
      const redis = mine("redis", { aliases: ["cache"] });
      const names = [
        "REDIS",
        "parcels-redis-1",
        idOf(redis).slice(0, 12),
        "cache",
        "redis.parcels_default",
        "redis.dns.podman",
      ];
      for (const host of [...names, "172.20.0.2"])
        assert.equal(await locate(host, [redis]), "parcels-redis-1:6379", host);
    });

    /** The whole message of the failure. */
    const explain = (host: string, specs: readonly ContainerSpec[], stack: StackName = getStack()) =>
      locateInStack({ host, port: 6379 }, stack, toContainers(...specs), listAliases(specs), "Docker").then(
        (target) => assert.fail(target && formatTarget(target)),
        (error: Error) => error.message.replace(/^No container of \S+ is running under the name \w+\. /, ""),
      );

    it("names the folder of a clone whose container Compose would start, unless that folder is gone", async () => {
      const clone = composeService(at("clone/parcels"), "redis", { state: "exited" });
      assert.equal(await explain("redis", [clone]), "Start it with “docker compose up”.");
      write("clone/parcels/compose.yaml");
      for (const all of [[clone], [clone, mine("web")]])
        assert.match(await explain("redis", all), /created in \S+clone.*“docker compose up --force-recreate”/);
    });

    it("leads to the log of a server that keeps exiting, which another start would not help", async () => {
      const redis = mine("redis", { state: "restarting" });
      assert.match(
        await explain("redis", [redis]),
        /is waiting to be restarted\. .*docker logs --tail 50 [\da-f]{12}$/,
      );
    });

    it("keeps the projects of two files in one folder apart, however the second is named", async () => {
      for (const content of ["name: tests\nservices: {}", "services: {}"]) {
        const file = write("parcels/compose.test.yaml", content);
        const stack = content.includes("name") ? { file } : { file, project: "tests" };
        const tests = mine("redis", { project: "tests", files: [file] });
        assert.equal(await locate("redis", [mine("redis"), tests], 6379, stack), "tests-redis-1:6379");
        assert.equal(
          await explain("redis", [mine("redis")], { file }),
          `Start it with “docker compose -f ${file} up”.`,
        );
        assert.equal(await locate("redis", [tests]), NOT_RUNNING);
      }
      assert.match(await explain("redis", [mine("redis")], { file: at("parcels/nope.yaml") }), /does not exist/);
    });

    it("knows the name that the file, its override or .env gives the project", async () => {
      const files = [at("parcels/compose.yaml"), write("parcels/compose.override.yaml")];
      const all = ["parcels", "base", "override", "dotenv"].map((project) => mine("redis", { project, files }));
      for (const [project, file, content] of [
        ["base", "compose.yaml", `name: \${STACK:-base}`],
        ["override", "compose.override.yaml", "name: override"],
        ["dotenv", ".env", "COMPOSE_PROJECT_NAME=dotenv"],
      ]) {
        write(`parcels/${file}`, content);
        assert.equal(await locate("redis", all), `${project}-redis-1:6379`);
      }
    });

    it("never takes another project of its file, and names those that run", async () => {
      const files = [at("parcels/compose.yaml"), write("parcels/compose.ci.yaml", "name: ci")];
      const [ci, review] = [mine("redis", { project: "ci", files }), mine("redis", { project: "review" })];
      const advice = "To use the project ci, add “#ci” to the path in the field “compose”.";
      assert.equal(await explain("redis", [ci]), `Other projects of this file are running: ci. ${advice}`);
      assert.match(await explain("redis", [ci, review, mine("redis", { state: "exited" })]), /running: ci, review\./);
      assert.match(await explain("redis", [review]), /running: review\./);
      assert.equal(
        await explain("redis", [ci, review], { ...getStack(), project: "reveiw" }),
        `The project reveiw is not running. These projects of the file are: ci, review. ${advice}`,
      );
    });

    it("lists the running services for a mistyped one, and advises to start one that is defined", async () => {
      write("parcels/compose.yaml", "services: { cache: {}, web: {}, queue: {} }");
      const all = [mine("cache"), mine("web")];
      assert.match(await explain("cahce", all), /^These services are running: cache, web\. Check the host/);
      assert.equal(await explain("queue", all), "Start it with “docker compose up”.");
    });

    it("stays with the first replica, and takes another only by its own name", async () => {
      const second = mine("redis", { replica: 2, aliases: ["redis", "cache"] });
      for (const all of [[mine("redis", { state: "exited" }), second], [second]]) {
        assert.match(await explain("redis", all), /first replica\. Others are running: parcels-redis-2\./);
        await explain("cache", all);
        assert.equal(await locate("parcels-redis-2", all), "parcels-redis-2:6379");
      }
    });

    it("takes a port of the host that a server announces with its own name", async () => {
      const found = await locate("kafka", [mine("kafka", { ports: { 9092: 29_092 } })], 29_092);
      assert.match(found ?? "", / at 127\.0\.0\.1:29092$/);
    });

    it("fails for a service that is down, instead of leaving its name to DNS", async () => {
      for (const all of [
        [],
        [theirs("redis")],
        [mine("redis", { state: "exited" })],
        [mine("redis", { isOneOff: true })],
      ])
        assert.equal(await locate("redis", all), NOT_RUNNING);
    });

    it("says that the file is missing", async () => {
      assert.match((await locate("redis", [], 6379, { file: at("typo.yaml") })) ?? "", /typo\.yaml does not exist/);
    });

    it("leaves a host outside the containers alone", async () => {
      for (const host of ["cache.shop.invalid", "192.0.2.7"])
        assert.equal(await locate(host, [mine("redis")]), undefined);
    });
  });

  describe("that a server in a container announces", () => {
    /** The first container is that server's. */
    function locate(host: string, ...specs: readonly ContainerSpec[]) {
      const all = toContainers(mine("redis-1"), ...specs);
      return describeResult(locateBeside({ host, port: 6379 }, all.slice(0, 1), all, listAliases(specs)));
    }
    const networks = { parcels_default: "172.20.0.3" };

    it("gives the published port of a neighbor's address", async () => {
      const found = await locate("172.20.0.3", mine("redis-2", { networks, ports: { 6379: 7002 } }));
      assert.equal(found, "parcels-redis-2-1:6379 at 127.0.0.1:7002");
    });

    it("gives a container of another project only on a shared network, and its own first", async () => {
      assert.equal(await locate("db", theirs("db")), undefined);
      assert.equal(await locate("db", theirs("db", { networks })), "invoices-db-1:6379");
      assert.equal(await locate("db", theirs("db", { networks }), mine("db")), "parcels-db-1:6379");
    });

    it("fails for a container that is gone, but leaves the gateway and other networks alone", async () => {
      assert.equal(await locate("172.20.0.9"), "No running container has the address 172.20.0.9:6379.");
      assert.equal(
        await locate("db", mine("db", { state: "exited" })),
        "No running container has the address db:6379.",
      );
      for (const host of ["172.20.0.1", "172.20.1.9"]) assert.equal(await locate(host), undefined);
    });
  });
});
