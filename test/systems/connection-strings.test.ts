// @needs nothing @gate

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { nested } from "../../src/connections/profile";
import { checkProfiles } from "../../src/connections/profile-check";
import type { FoundConnection } from "../../src/core/contract/found-connection";
import type { Values } from "../../src/core/contract/system";
import { joinWords } from "../../src/core/input/shell-words";
import { english, renderAll } from "../../src/core/text";
import { parseConnectionString } from "../../src/systems/connection-strings";
import { findSystem, systems } from "../../src/systems/index";

type Extras = Partial<Pick<FoundConnection, "secrets" | "ignored">> & { readonly note?: RegExp };
type Case = readonly [input: string, values: Values, extras?: Extras];

const secrets = { password: "pw" };
const HUB = "Endpoint=sb://ns.servicebus.windows.net/;SharedAccessKeyName=Root;SharedAccessKey=a+b/c=";
const MSK = "b-1.shop.c2.kafka.eu-west-1.amazonaws.com:9098";
const TLS = { brokers: ["a:9092"], ssl: true };
const sasl = (...lines: string[]) => ["bootstrap.servers=a:9092", "security.protocol=SASL_SSL", ...lines].join("\n");
const OAUTH = {
  ...TLS,
  sasl: "oauthbearer",
  "oauth.tokenUrl": "https://idp/t",
  "oauth.clientId": "c",
  "oauth.extensions": { logicalCluster: "l" },
};

const CASES: Readonly<Record<string, readonly Case[]>> = {
  redis: [
    ["redis-1", { url: "redis://redis-1:6379" }],
    ["rediss://h:6380/2", { url: "rediss://h:6380/2" }],
    ["redis://:pw@h", { url: "redis://h:6379" }, { secrets }],
    ["redis://pw@h", { url: "redis://h:6379" }, { secrets, note: /as the password/ }],
    ["valkeys://u:pw@[::1]:7/", { url: "rediss://[::1]:7", user: "u" }, { secrets }],
    ["redis://:p@s/s#w?r%d@h", { url: "redis://h:6379" }, { secrets: { password: "p@s/s#w?r%d" } }],
    ["redis://h?password=a@b+c#d", { url: "redis://h:6379" }, { secrets: { password: "a@b+c#d" } }],
    ["redis://h?password=a&b", { url: "redis://h:6379" }, { secrets: { password: "a" }, ignored: ["…"] }],
    ["redis://h?db=3&ssl=true&timeout=5", { url: "rediss://h:6379/3" }, { ignored: ["timeout"] }],
    [
      "h:6380,password=a+b/c=,ssl=True,abortConnect=False",
      { url: "rediss://h:6380" },
      { secrets: { password: "a+b/c=" }, ignored: ["abortConnect"] },
    ],
    [
      "$ redis-cli -h h -p 7 -a pw -n 2 --tls --cacert /ca --insecure ping",
      { url: "rediss://h:7/2", ca: "/ca" },
      { secrets, ignored: ["--insecure"] },
    ],
    ["REDISCLI_AUTH=pw redis-cli -u redis://h:7", { url: "redis://h:7" }, { secrets }],
    ['redis-cli -h h -a "$PASSWORD"', { url: "redis://h:6379" }, { note: /placeholder/ }],
    ["redis-sentinel://:pw@a,b:7/1#m", { url: "redis://a:26379/1", master: "m", sentinels: ["b:7"] }, { secrets }],
    ["redis+sentinel://a/m/1", { url: "redis://a:26379/1", master: "m" }],
    ["x.redis.cache.windows.net", { url: "rediss://x.redis.cache.windows.net:6380" }],
    ["x.redis.cache.chinacloudapi.cn", { url: "rediss://x.redis.cache.chinacloudapi.cn:6380" }],
    ["x.redis.cache.usgovcloudapi.net:6379", { url: "redis://x.redis.cache.usgovcloudapi.net:6379" }],
    ["x.eastus.redis.azure.net:10000", { url: "rediss://x.eastus.redis.azure.net:10000" }],
    ["x.serverless.use1.cache.amazonaws.com:6379", { url: "rediss://x.serverless.use1.cache.amazonaws.com:6379" }],
    ["x.redis.cache.windows.net.example", { url: "redis://x.redis.cache.windows.net.example:6379" }],
    ["sentinel://:pw@a:7;sentinel://:pw@b:7#m", { url: "redis://a:7", master: "m", sentinels: ["b:7"] }, { secrets }],
    ["a:6379, b:6379", { url: "redis://a:6379" }, { note: /discovered/ }],
    ["unix://:pw@/run/r.sock?db=1", { url: "unix:///run/r.sock?db=1" }, { secrets }],
  ],
  memcached: [
    [
      "x.serverless.use1.cache.amazonaws.com:11211",
      { server: "x.serverless.use1.cache.amazonaws.com:11211", tls: true },
    ],
    ["a:11211 b:11211", { server: "a:11211" }, { note: /Not added: b:11211/ }],
  ],
  zookeeper: [
    ["a:2181,b/kafka/", { servers: ["a:2181", "b:2181"], chroot: "/kafka" }],
    ["KAFKA_ZOOKEEPER_CONNECT: kafka-1:2181", { servers: ["kafka-1:2181"] }],
    ["bin/zkCli.sh -server a:7", { servers: ["a:7"] }],
  ],
  cassandra: [
    ["a:9042,::1", { servers: ["a:9042", "[::1]:9042"] }],
    ["cqlsh --ssl h 7 -u u -ppw", { servers: ["h:7"], user: "u", tls: true }, { secrets }],
    ["Contact Points=a,b;Port=7;Username=u;Password=pw", { servers: ["a:7", "b:7"], user: "u" }, { secrets }],
    ["cassandra.us-east-1.amazonaws.com:9142", { servers: ["cassandra.us-east-1.amazonaws.com:9142"], tls: true }],
    ...[
      "cassandra.cn-north-1.amazonaws.com.cn:9142",
      "cassandra-fips.us-east-1.api.aws:9142",
      "x.cassandra.cosmos.azure.cn:10350",
    ].map((server): Case => [server, { servers: [server], tls: true }]),
    ["jdbc:cassandra://a--b:7/shop", { servers: ["a:7", "b:7"] }, { note: /keyspaces/ }],
  ],
  mongodb: [
    [
      "mongodb://u:pw@a,b:7/shop?replicaSet=rs",
      { url: "mongodb://a:27017,b:7/shop?replicaSet=rs", user: "u" },
      { secrets },
    ],
    [
      "mongodb+srv://u:<db_password>@c.example.net/shop?retryWrites=true",
      { url: "mongodb+srv://c.example.net/shop", user: "u" },
      { ignored: ["retryWrites"], note: /placeholder/ },
    ],
    [
      "mongodb://u:pw@h:7/?ssl=True&appName=@u@",
      { url: "mongodb://h:7/?ssl=true", user: "u" },
      { secrets, ignored: ["appName"] },
    ],
    [
      "mongodb://h:7/?tlsCAFile=/ca&tlsCertificateKeyFile=/k&tlsCertificateKeyFilePassword=pw",
      { url: "mongodb://h:7", tls: true, ca: "/ca", cert: "/k", key: "/k" },
      { secrets: { keyPassword: "pw" } },
    ],
    [
      "mongodb://h:7/?proxyHost=p&proxyUsername=u&proxyPassword=pw",
      { url: "mongodb://h:7", proxy: "socks5://u@p:1080" },
      { secrets: { proxyPassword: "pw" } },
    ],
    [
      "mongosh shop --host rs/h --port 7 -u u -p pw --authenticationDatabase x",
      { url: "mongodb://h:7/shop?replicaSet=rs&authSource=x", user: "u" },
      { secrets },
    ],
  ],
  hdfs: [
    ["hdfs://nn:8020/user/x", { url: "http://nn:9870" }, { note: /RPC/ }],
    ["hdfs dfs -ls hdfs://prod/", { url: "http://prod:9870" }, { note: /nameservice/ }],
    ["webhdfs://nn:50070/x", { url: "http://nn:50070" }],
    ["swebhdfs://nn:9871", { url: "https://nn:9871" }],
    ["http://nn:7/dfshealth.html#tab-overview", { url: "http://nn:7" }],
    ["http://nn:7/explorer.html#/user/a@b", { url: "http://nn:7" }],
    ["https://h/gateway/default", { url: "https://h/gateway/default" }],
    ["curl -u u:pw 'https://h/g/webhdfs/v1/x?op=OPEN'", { url: "https://h/g", user: "u" }, { secrets }],
    ["curl -iku u:pw https://h/webhdfs/v1", { url: "https://h", user: "u" }, { secrets, ignored: ["-i", "-k"] }],
    ["http://h/webhdfs/v1/?user.name=u&delegation=t", { url: "http://h", user: "u" }, { secrets: { token: "t" } }],
  ],
  rabbitmq: [
    [
      "amqp://u:pw@h:5672/%2F?heartbeat=5",
      { url: "http://h:15672", user: "u" },
      { secrets, ignored: ["heartbeat"], note: /assumed.*virtual/ },
    ],
    ["amqps://h:7", { url: "https://h:15671", amqp: "h:7" }, { note: /assumed/ }],
    ["amqps://x.rmq.cloudamqp.com", { url: "https://x.rmq.cloudamqp.com" }, { note: /assumed/ }],
    [
      "amqps://b-1.mq.cn-north-1.amazonaws.com.cn:5671",
      { url: "https://b-1.mq.cn-north-1.amazonaws.com.cn" },
      { note: /assumed/ },
    ],
    ["https://h/mq/#/queues/%2F/orders", { url: "https://h/mq" }],
  ],
  kafka: [
    ['["a:9092", "b:7"]', { brokers: ["a:9092", "b:7"] }],
    ["bootstrap.servers=a:7", { brokers: ["a:7"] }],
    ["PLAINTEXT://a:7", { brokers: ["a:7"] }],
    ["SASL_SSL://a:9092", TLS, { note: /require a login/ }],
    ["kafka+ssl://a:7,kafka+ssl://b:7", { brokers: ["a:7", "b:7"], ssl: true }],
    [MSK, { brokers: [MSK], ssl: true, sasl: "aws-msk-iam" }, { note: /usual/ }],
    ...[
      ["b-1.shop.c2.kafka.cn-north-1.amazonaws.com.cn:9098", "aws-msk-iam"],
      ["boot-x.c1.kafka-serverless.us-gov-west-1.api.aws:9098", "aws-msk-iam"],
      ["b-2.iam.shop.c2.kafka.eu-west-1.amazonaws.com:14002", "aws-msk-iam"],
    ].map(([broker = "", sasl = ""]): Case => [broker, { brokers: [broker], ssl: true, sasl }, { note: /usual/ }]),
    [
      "bootstrap.servers=ns.servicebus.chinacloudapi.cn:9093\nsasl.username=u\nsasl.password=pw",
      { brokers: ["ns.servicebus.chinacloudapi.cn:9093"], ssl: true, sasl: "plain", user: "u" },
      { secrets, note: /usual/ },
    ],
    [
      HUB,
      { brokers: ["ns.servicebus.windows.net:9093"], ssl: true, sasl: "plain", user: "$ConnectionString" },
      { secrets: { password: HUB } },
    ],
    ["kcat -b a -X security.protocol=ssl -X ssl.ca.location=/ca -L", { ...TLS, ca: "/ca" }, { ignored: ["-L"] }],
    [
      "kafka-topics.sh --bootstrap-server a:7 --command-config c",
      { brokers: ["a:7"] },
      { ignored: ["--command-config"], note: /not read/ },
    ],
    [
      sasl(
        "# The app's login",
        "sasl.mechanism=SCRAM-SHA-512",
        "# sasl.mechanism=PLAIN",
        "sasl.jaas.config=x.ScramLoginModule required \\",
        "  username='u' \\",
        '  password="a; #b c.d=e";',
        "acks=all",
      ),
      { ...TLS, sasl: "scram-sha-512", user: "u" },
      { secrets: { password: "a; #b c.d=e" }, ignored: ["acks"] },
    ],
    [
      sasl(
        "sasl.mechanisms=PLAIN",
        "sasl.username=u",
        "sasl.password=pw",
        "schema.registry.url=https://r",
        "basic.auth.user.info=k:s:t",
        "schema.registry.ssl.truststore.location=/t",
      ),
      {
        ...TLS,
        sasl: "plain",
        user: "u",
        "registry.url": "https://r",
        "registry.user": "k",
        "registry.trustStore": "/t",
      },
      { secrets: { ...secrets, "registry.password": "s:t" } },
    ],
    [
      sasl(
        "security.protocol=SSL",
        "ssl.endpoint.identification.algorithm=",
        "# stores",
        "ssl.keystore.location=/my k",
        "ssl.keystore.password = #pw",
        "ssl.truststore.type=PEM",
        "ssl.truststore.location=/ca",
      ),
      { ...TLS, keyStore: "/my k", ca: "/ca", verifyHostname: false },
      { secrets: { keyStorePassword: "#pw" } },
    ],
    [
      sasl(
        "sasl.mechanism=OAUTHBEARER",
        "sasl.oauthbearer.token.endpoint.url=https://idp/t",
        "sasl.jaas.config=x.OAuthBearerLoginModule required clientId='c' clientSecret='s' extension_logicalCluster='l';",
      ),
      OAUTH,
      { secrets: { "oauth.clientSecret": "s" } },
    ],
    [
      sasl(
        "sasl.mechanism=OAUTHBEARER",
        'sasl.jaas.config=x.OAuthBearerLoginModule required oauth.client.id="c" oauth.client.secret="s" oauth.token.endpoint.uri="https://idp/t";',
        "sasl.oauthbearer.extensions=logicalCluster=l",
      ),
      OAUTH,
      { secrets: { "oauth.clientSecret": "s" } },
    ],
    [
      sasl(
        `bootstrap.servers=${MSK}`,
        "sasl.mechanism=AWS_MSK_IAM",
        'sasl.jaas.config=x.IAMLoginModule required awsProfileName="p" awsRoleArn="r";',
      ),
      { brokers: [MSK], ssl: true, sasl: "aws-msk-iam", "aws.profile": "p" },
      { ignored: ["awsRoleArn"] },
    ],
    [
      sasl("sasl.kerberos.service.name=k", 'sasl.jaas.config=x.Krb5LoginModule required keyTab="/k";'),
      { ...TLS, sasl: "gssapi", kerberosServiceName: "k" },
      { ignored: ["keyTab"], note: /kinit/ },
    ],
  ],
};

function only(input: string): FoundConnection {
  const [found, ...others] = parseConnectionString(input);
  assert.ok(found, input);
  assert.deepEqual(others, []);
  return found;
}

for (const [system, cases] of Object.entries(CASES)) {
  describe(`a connection string of ${system}`, () => {
    for (const [input, values, { note = /^$/, ...extras } = {}] of cases) {
      const line = input.replaceAll("\n", " ");
      it(line, () => {
        const { notes, ...found } = only(input);
        assert.deepEqual(found, { system, values, secrets: {}, ignored: [], ...extras });
        assert.match(renderAll(notes, english()) ?? "", note);
        assert.deepEqual(only(line), only(input));
        const value = [{ name: "p", connections: [{ system, ...nested(values) }] }];
        assert.deepEqual(checkProfiles([{ origin: "user", value }], systems, {}).problems, []);
        for (const secret of Object.keys(found.secrets))
          assert.equal(findSystem(system)?.fields.find(({ name }) => name === secret)?.type, "secret");
      });
    }
  });
}

describe("connection strings", () => {
  const inputs = Object.values(CASES).flatMap((cases) => cases.map(([input]) => input));
  const systemsOf = (input: string, hint?: string) => parseConnectionString(input, hint).map(({ system }) => system);

  it("are found in quotes and assignments", () => {
    const wrappers = [
      " '§' ",
      "`§`",
      'export X="§"',
      "X=§ # prod",
      '"url": "§",',
      "a.b: §",
      '$env:X = "§"',
      '- "X=§"',
      '"X=§"',
      "const url = '§';",
    ];
    for (const input of inputs.filter((input) => !/\s|^bootstrap/.test(input))) {
      for (const wrapper of wrappers) assert.deepEqual(only(wrapper.replace("§", input)), only(input));
    }
  });

  it("have every possible reading if they are ambiguous, unless a hint decides", () => {
    assert.deepEqual(
      systemsOf("db-1:7000"),
      systems.map(({ id }) => id),
    );
    assert.deepEqual(systemsOf("https://h"), ["hdfs", "rabbitmq"]);
    assert.deepEqual(systemsOf("h:6379", "kafka"), ["kafka"]);
    assert.deepEqual(systemsOf("redis://h", "kafka"), []);
  });

  it("are not found in other text", () => {
    const others = [
      "",
      "not a url",
      "postgres://u:p@h/d",
      "redis://h:99999",
      "redis://u:pw",
      "REDIS_PASSWORD=pw",
      "A=redis://:a@h B=redis://:b@i",
      "SSL://a:1,PLAINTEXT://a:2",
      "a".repeat(20_000),
    ];
    for (const input of others) assert.deepEqual(parseConnectionString(input), [], input);
  });

  it("yield any password, and only as a secret", async () => {
    const forms = [
      (password: string) => `mongodb://u:${encodeURIComponent(password)}@h/db?w=1`,
      (password: string) => `amqp://u:${password.replace(/[%=]|(?<=:)\//g, encodeURIComponent)}@h/v`,
      (password: string) => joinWords(["redis-cli", "-a", password, "-h", "h"]),
      (password: string) =>
        sasl(
          `sasl.jaas.config=x.PlainLoginModule required password=${JSON.stringify(password).replaceAll("\\", "\\\\")};`,
        ),
    ];
    await fc.assert(
      fc.property(fc.constantFrom(...forms), fc.string(), (form, middle) => {
        const password = `x${middle}y`;
        assert.deepEqual(only(form(password)), { ...only(form("pw")), secrets: { password } });
      }),
      { numRuns: 1_000 },
    );
  });

  it("never throw, and set only known fields, however they are damaged", async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...inputs), fc.nat(120), fc.nat(5), fc.string(), (input, at, cut, noise) => {
        for (const { system, values } of parseConnectionString(input.slice(0, at) + noise + input.slice(at + cut))) {
          const plain = findSystem(system)?.fields.filter(({ type }) => type !== "secret");
          for (const field of Object.keys(values))
            assert.ok(
              plain?.some(({ name }) => name === field),
              field,
            );
        }
      }),
      { numRuns: 1_000 },
    );
  });
});

describe("the command line of a port forward", () => {
  const read = (input: string) => parseConnectionString(input).map(({ system, values }) => [system, values]);

  it("gives its local address to the system at its far end", () => {
    assert.deepEqual(read("kubectl port-forward -n stg svc/kafka 28450:9092"), [
      ["kafka", { brokers: ["localhost:28450"] }],
    ]);
    for (const line of [
      "$ oc --context=a port-forward pod/cache 7000:6379 &",
      "kubectl port-forward svc/redis 7000:main",
    ])
      assert.deepEqual(read(line), [["redis", { url: "redis://localhost:7000" }]], line);
    assert.deepEqual(read("kubectl port-forward --address 127.0.0.2 cache 6379"), [
      ["redis", { url: "redis://127.0.0.2:6379" }],
    ]);
  });

  it("has no address if kubectl chooses the local port", () => {
    assert.deepEqual(read("kubectl port-forward svc/kafka :9092"), []);
  });
});
