// @needs openssl

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { connect } from "node:tls";
import { promisify } from "node:util";
import { adaptToBoringSsl, dropInvalid, dropSuperseded } from "../../../src/connections/tls/boringssl";
import { refineVerificationError } from "../../../src/connections/tls/verification-error";
import type { TlsSettings } from "../../../src/core/contract/server";
import { requestFailure } from "../../../src/systems/kit/network-failure";
import { Company, dialerWith, NEVER, PASSWORD, whoAmI } from "./company";

const explain = (error: unknown): string => requestFailure(error, { server: "S", fields: {} }).message;

describe("TlsClient", () => {
  const UNTRUSTED = { code: /^(UNABLE_TO|SELF_SIGNED)/ };
  let company: Company;
  let port: number;
  let pem: TlsSettings;
  before(async () => {
    company = new Company();
    port = await company.listen();
    pem = {
      ca: company.file("ca.crt"),
      cert: company.file("ec.chain"),
      key: company.file("ec.key"),
      alsoTrusts: "nobody" as const,
    };
  });
  after(() => company.remove());

  const savedAs: Record<string, (pem: string) => string | Buffer> = {
    "with a BOM and CRLF": (pem) => `\ufeff${pem.replaceAll("\n", "\r\n")}`,
    "in UTF-16": (pem) => Buffer.from(`\ufeff${pem}`, "utf16le"),
    indented: (pem) => pem.replaceAll("\n", "\n    "),
    "as a JSON string": (pem) => JSON.stringify(pem),
  };
  for (const [how, save] of Object.entries(savedAs)) {
    it(`reads PEM ${how}, as a store and in any order`, async () => {
      const all = ["middle.crt", "ec.key", "ec.crt"].map((name) => company.read(name)).join("");
      assert.equal(await whoAmI(port, { trustStore: pem.ca, keyStore: company.write("all.pem", save(all)) }), "ec");
    });
  }

  it("reads DER", async () => {
    company.run("openssl x509 -in ca.crt -outform DER -out ca.der");
    company.run("openssl pkey -in ec.key -outform DER -out key.der");
    assert.equal(await whoAmI(port, { ...pem, ca: company.file("ca.der"), key: company.file("key.der") }), "ec");
  });

  for (const command of ["pkcs8 -topk8", "pkcs8 -topk8 -outform DER", "ec -aes256"]) {
    it(`decrypts a key of openssl ${command}, once the password is right`, async () => {
      company.run(`openssl ${command} -in ec.key -out locked.key -passout pass:${PASSWORD}`);
      const secrets = { keyPassword: "" };
      const dialer = dialerWith(secrets);
      const login = () => whoAmI(port, { ...pem, key: company.file("locked.key") }, dialer);
      await assert.rejects(login(), { field: "keyPassword", message: /is missing/ });
      secrets.keyPassword = "bad-71c";
      await assert.rejects(login(), { field: "keyPassword", message: /is wrong/ });
      secrets.keyPassword = PASSWORD;
      assert.equal(await login(), "ec");
    });
  }

  it("names an encryption that the TLS library lacks, with a command that converts the key", async () => {
    const passwords = `-passin pass:${PASSWORD} -passout pass:${PASSWORD}`;
    company.run(
      `openssl pkcs8 -topk8 -v1 PBE-MD5-DES -provider legacy -provider default -in ec.key -out old.key ${passwords}`,
    );
    const login = (key: string) =>
      whoAmI(port, { ...pem, key: company.file(key) }, dialerWith({ keyPassword: PASSWORD }));
    const message = await login("old.key").catch(String);
    assert.match(message, /field “key” is encrypted with PBE-MD5-DES/);
    company.run(`${/Convert it with (.*)\.$/.exec(message)?.[1]} ${passwords}`);
    assert.equal(await login("new.key"), "ec");
  });

  it("skips an expired copy of the authority, and blames it only if there is no other", async () => {
    company.copyExpired("expired");
    assert.equal(await whoAmI(port, { ...pem, ca: company.concat("both.crt", "expired.crt", "ca.crt") }), "ec");
    const alone = { ...pem, ca: company.file("expired.crt") };
    assert.match(await whoAmI(port, alone).catch(explain), /^An authority in the certificate chain of S has expired/);

    const [expired = "", valid = "", other = ""] = ["expired", "ca", "rsa"].map((name) =>
      String(company.read(`${name}.crt`)),
    );
    assert.deepEqual(dropSuperseded([expired, other, valid], Date.now()), [other, valid]);
    assert.deepEqual(dropSuperseded([expired, other], Date.now()), [expired, other]);
    assert.deepEqual(dropInvalid([expired, "damaged", other], Date.now()), [other]);
  });

  it("names the missing keyCertSign if BoringSSL rejects a self-signed certificate", () => {
    company.run("openssl req -x509 -key ec.key -subj /CN=localhost -addext keyUsage=digitalSignature -out self.crt");
    const refine = (name: string) =>
      refineVerificationError(
        "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
        new X509Certificate(company.read(name)).raw,
        Date.now(),
      );
    assert.match(explain(refine("self.crt")), /self-signed, but its key usage lacks keyCertSign/);
    assert.equal(refine("localhost.crt"), undefined);
  });

  for (const key of ["ec -pkeyopt ec_paramgen_curve:P-521", "ed25519"])
    it(`offers BoringSSL's servers a key of ${key}`, async () => {
      company.issue("server", { key });
      const files = { cert: company.read("server.chain"), key: company.read("server.key") };
      const port = await company.listen({ ...files, requestCert: false, maxVersion: "TLSv1.2" });
      const options = adaptToBoringSsl([String(company.read("ca.crt"))]);
      const socket = connect({ host: "127.0.0.1", port, servername: "server", ...options });
      assert.equal((await socket.toArray()).join(""), "anonymous");
    });

  it("names a file that it cannot use, before it opens a socket", async () => {
    company.run("mkfifo fifo");
    for (const [field, path, message] of [
      ["key", company.file("rsa.key"), /does not match/],
      ["key", company.file("ec.crt"), /no private key/],
      ["ca", company.write("empty", ""), /no certificate/],
      ["ca", company.write("cut", company.read("ca.crt").subarray(0, 300)), /damaged/],
      ["ca", company.write("large", Buffer.alloc(5 * 2 ** 20)), /larger than 4 MiB/],
      ["trustStore", company.write("jceks", Buffer.from("cececece00000002", "hex")), /JCEKS.*keytool/],
      ["cert", company.file("fifo"), /not a regular file/],
      ["cert", company.folder, /not a regular file/],
    ] as const) {
      const destination = { host: "localhost", port, tls: { ...pem, [field]: path } };
      await assert.rejects(
        dialerWith().tls.connect(destination, () => assert.fail("opened"), NEVER),
        { field, message },
      );
    }
  });

  it("keeps its context until a file is rotated", async () => {
    const dialer = dialerWith();
    const tls = { trustStore: pem.ca, keyStore: company.concat("rotated", "ec.chain", "ec.key") };
    assert.equal(await dialer.tls.load(tls, NEVER), await dialer.tls.load({ ...tls }, NEVER));
    assert.equal(await whoAmI(port, tls, dialer), "ec");
    company.concat("rotated", "rsa.chain", "rsa.key");
    assert.equal(await whoAmI(port, tls, dialer), "rsa");
  });

  it("checks the name unless told otherwise, and always the authority", async () => {
    const byAddress = (tls: TlsSettings, originalHost?: string) =>
      whoAmI(port, { ...pem, ...tls }, dialerWith(), { host: "127.0.0.1", originalHost });
    await assert.rejects(byAddress({ otherNames: ["other"] }), { code: "ERR_TLS_CERT_ALTNAME_INVALID" });
    assert.equal(await byAddress({}, "localhost"), "ec");
    for (const tls of [{ serverName: "localhost" }, { otherNames: ["localhost"] }, { verifyHostname: false }])
      assert.equal(await byAddress(tls), "ec");
    await assert.rejects(byAddress({ verifyHostname: false, ca: undefined }), UNTRUSTED);
  });

  it("trusts the server's own certificate in a trust store, but not that of a sibling", async () => {
    const trusting = (name: string) => whoAmI(port, { ...pem, ca: undefined, trustStore: company.file(name) });
    assert.equal(await trusting("localhost.crt"), "ec");
    await assert.rejects(trusting("rsa.crt"), UNTRUSTED);
  });

  // On macOS and Windows, no variable changes the system's store.
  for (const variable of ["NODE_EXTRA_CA_CERTS", ...(process.platform === "linux" ? ["SSL_CERT_FILE"] : [])]) {
    it(`trusts ${variable} unless a field or a setting says otherwise`, async () => {
      const { cert, key } = pem;
      const other = company.file("rsa.crt");
      const cases = [
        {},
        { ca: other },
        { trustStore: other },
        { trustStore: other, alsoTrusts: "machine" as const },
      ].map((trust) => ({ cert, key, ...trust }));
      const script = `const { whoAmI, dialerWith } = require(${JSON.stringify(require.resolve("./company"))});
        const cases = ${JSON.stringify(cases)};
        const withoutSystem = whoAmI(${port}, cases[0], dialerWith({}, () => false));
        Promise.allSettled([...cases.map((tls) => whoAmI(${port}, tls)), withoutSystem])
          .then((all) => console.log(all.map(({ status }) => status).join()));`;
      const env = { ...process.env, [variable]: pem.ca };
      const { stdout } = await promisify(execFile)(process.execPath, ["--import", "tsx", "-e", script], { env });
      const withoutSystem = variable === "SSL_CERT_FILE" ? "rejected" : "fulfilled";
      assert.equal(stdout.trim(), `fulfilled,rejected,rejected,fulfilled,${withoutSystem}`);
    });
  }
});
