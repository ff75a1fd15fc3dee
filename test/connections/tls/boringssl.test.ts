// The errors in this file were captured from Electron 25.1.1, with real servers and with keys made by OpenSSL 3.0.

import assert from "node:assert/strict";
import { diagnoseKey } from "../../../src/connections/tls/key-problem";
import { requestFailure } from "../../../src/systems/kit/network-failure";

const error = (code: string, message = "") => Object.assign(new Error(message), { code });

describe("an error of BoringSSL", () => {
  const explain = (code: string, message: string) =>
    requestFailure(error(code, message), { server: "Redis", fields: { host: "url" } }).message;

  it("is one line without source files", () => {
    assert.equal(
      explain(
        "ERR_SSL_TLSV1_ALERT_CERTIFICATE_REQUIRED",
        "61246236251392:error:1000045c:SSL routines:OPENSSL_internal:TLSV1_ALERT_CERTIFICATE_REQUIRED:../../third_party/boringssl/src/ssl/tls_record.cc:592:SSL alert number 116",
      ),
      "Redis requires a client certificate that it trusts. ERR_SSL_TLSV1_ALERT_CERTIFICATE_REQUIRED. Set a valid one in the field “keyStore”, or in “cert” and “key”.",
    );
  });

  it("names what the library lacks, and does not doubt that the port uses TLS", () => {
    for (const [code, message, expected] of [
      [
        "ERR_SSL_KEY_USAGE_BIT_INCORRECT",
        "61246236251392:error:1000012e:SSL routines:OPENSSL_internal:KEY_USAGE_BIT_INCORRECT:../../third_party/boringssl/src/ssl/ssl_cert.cc:605:",
        /lacks digitalSignature/,
      ],
      ["ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE", "", /rejected the TLS handshake.*client certificate.*RSA-PSS.*CBC/],
      ["ERR_SSL_NO_COMMON_SIGNATURE_ALGORITHMS", "", /requires a client certificate that it trusts/],
      ["UNABLE_TO_DECODE_ISSUER_PUBLIC_KEY", "unable to decode issuer public key", /authority of Redis .*RSA-PSS/],
    ] as const) {
      assert.match(explain(code, message), expected);
      assert.doesNotMatch(explain(code, message), /may not use TLS|third_party/);
    }
  });

  // Each key is cut off after the names of its algorithms.
  for (const [code, start, problem, detail] of [
    [
      "ERR_OSSL_UNSUPPORTED_PRF",
      "MIHsMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAjml2Lqqj302wICCAAwDAYIKoZIhvcNAgsFADAdBglg",
      "keyEncryption",
      "PBKDF2-SHA512",
    ],
    [
      "ERR_OSSL_UNSUPPORTED_KEY_DERIVATION_FUNCTION",
      "MIHkME8GCSqGSIb3DQEFDTBCMCEGCSsGAQQB2kcECzAUBAh4",
      "keyEncryption",
      "scrypt",
    ],
    ["ERR_OSSL_UNKNOWN_ALGORITHM", "MIGwMBsGCSqGSIb3DQEFAzAO", "keyEncryption", "PBE-MD5-DES"],
    ["ERR_OSSL_EVP_UNSUPPORTED_ALGORITHM", "MIIEuwIBADALBgkqhkiG9w0BAQoE", "keyType", "RSA-PSS"],
    ["ERR_OSSL_EC_UNKNOWN_GROUP", "MIGIAgEAMBQGByqGSM49AgEGCSskAwMCCAEBBwRt", "keyType", "Brainpool"],
    ["ERR_OSSL_EC_UNKNOWN_GROUP", "MIHsMFcGCSqGSIb3DQEFDTBK", "keyType", undefined],
    [
      "ERR_OSSL_UNSUPPORTED_CIPHER",
      "MIIFLTBXBgkqhkiG9w0BBQ0wSjApBgkqhkiG9w0BBQwwHAQIl5QxRnDNU/ACAggAMAwGCCqGSIb3DQIJBQAwHQYJKoMajJpuAQEM",
      "keyEncryption",
      "ARIA",
    ],
    [
      "ERR_OSSL_BAD_DECRYPT",
      "MIHsMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAiEyLF5WjidUQICCAAwDAYIKoZIhvcNAgkFADAdBglg",
      "keyPassword",
      undefined,
    ],
  ] as const)
    it(`${code} is the problem ${problem} of a key${detail ? ` with ${detail}` : ""}`, () => {
      const found = diagnoseKey(error(code), Buffer.from(start, "base64"));
      assert.deepEqual([found.problem, found.detail], [problem, detail]);
    });
});
