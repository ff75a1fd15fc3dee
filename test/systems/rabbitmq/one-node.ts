import { join } from "node:path";
import { Authority } from "../../../dev/servers/certificates";
import { fetchFromConda } from "../../../dev/servers/conda";
import { LIBS } from "../../../dev/servers/folders";
import { startOwn } from "../../../dev/servers/neighbours/neighbour";
import { rabbitmq, startRabbit } from "../../../dev/servers/neighbours/rabbitmq";
import { freePort } from "../../../dev/servers/process";
import { browses } from "./browsing";
import { losesNoMessages } from "./data-loss";
import { handlesDeadLetters } from "./dead-letters";
import { edits } from "./editing";
import { isHealthyAlone } from "./health/single-node";
import { logsIn, type SecuredRabbit } from "./login";
import { comparesWithMark } from "./marking";
import { namesOtherProtocols } from "./other-protocols";
import { returnsFaithfully } from "./returning";
import { saysWhatIsHidden } from "./visibility";

/** Declares the suites of one node: of this version from conda-forge, or else of the installed one (Debian 12: 3.10). */
export function describeOneNode(version?: string): void {
  describe(`a real RabbitMQ ${version ?? "as it is installed"}`, () => {
    let authority: Authority;
    let server: SecuredRabbit;

    before(async () => {
      const bin = version && join(await fetchFromConda(LIBS, { name: "rabbitmq-server", version }), "bin");
      authority = new Authority();
      authority.sign("localhost");
      const tlsPort = await freePort();
      const configuration = [
        // Milliseconds: new counts come sooner than with the usual 5,000, but the server then tells most rates as 0.
        "collect_statistics_interval = 1000",
        // Seconds: the API collects the counts at the shortest interval of these policies, usually 5.
        ...["global", "basic", "detailed"].map((name) => `management.sample_retention_policies.${name}.minute = 1`),
        `listeners.ssl.1 = 127.0.0.1:${await freePort()}`,
        "management.ssl.ip = 127.0.0.1",
        `management.ssl.port = ${tlsPort}`,
        ...["ssl_options", "management.ssl"].flatMap((listener) => [
          `${listener}.certfile = ${authority.file("localhost.crt")}`,
          `${listener}.keyfile = ${authority.file("localhost.key")}`,
        ]),
      ];
      const own = await startOwn({ id: rabbitmq.id, start: (place) => startRabbit(place, { bin, configuration }) });
      server = { ...own, tlsPort, ca: authority.file("ca.crt") };
      await rabbitmq.fill(server);
    });

    after(async () => {
      await server?.stop();
      authority?.remove();
    });

    describe("when its health is read", () => isHealthyAlone(() => server));
    describe("when it is browsed", () => browses(() => server));
    describe("when it is edited", () => edits(() => server));
    describe("when an edit could lose messages", () => losesNoMessages(() => server));
    describe("with dead letters", () => handlesDeadLetters(() => server));
    describe("when dead letters return", () => returnsFaithfully(() => server));
    if (version) describe("with a client of AMQP 1.0", () => namesOtherProtocols(() => server));
    // Only one version, since this waits twice for the statistics.
    if (!version) describe("when it is marked", () => comparesWithMark(() => server));
    describe("with TLS and a login", () => logsIn(() => server));
    describe("for a restricted user, or without statistics", () => saysWhatIsHidden(() => server));
  });
}
