import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { countCauses } from "../../../src/features/jobs/job-causes";

const listLabels = (errors: readonly string[]) =>
  countCauses(errors.map((error) => ({ error }))).map(({ label }) => label);

/** Each cause, and the values that take the place of its “…”. */
const CAUSES: Readonly<Record<string, readonly string[]>> = {
  "SMTP timeout after … ms": ["7", "30,000", "1.5"],
  "timeout of … exceeded": ["5000ms", "30s"],
  "connect ECONNREFUSED …": ["127.0.0.1:6379", "::1:6379", "[fe80::a]:25", "cache:6379"],
  "connect ETIMEDOUT …": ["10.0.0.7:443", "10.0.0.8:443"],
  "getaddrinfo ENOTFOUND …": ["mail.example.com", "example.org"],
  "Invalid address …": ["ada@example.com", "bob@", "eve@@shop..example"],
  "KeyError: …": ["'sku'", '"it\'s"', "7"],
  "ActiveRecord::RecordNotFound: Couldn't find User with 'id'=…": ["7", "0b9c1a52-7d3e-4f6a-9c1b-aaaabbbbcccc"],
  "NoMethodError: undefined method … for nil": ["`name'", "'total'"],
  "HTTPError: 503 Server Error for url: …": ["https://example.com/a?b=c", "http://shop/"],
  "Key (name)=… already exists.": ["(ada)", "(bob)"],
  "open …: no such file or directory": ["/tmp/a.pdf", "/srv/in/b"],
  "No such customer: …": ["cus_NffrFeUfNV2Hib", "cus_9s6XKzkNRiz8i3"],
  "订单…超时": ["17", "A2048"],
};

describe("the causes of failed jobs", () => {
  it("keeps status codes apart", () => {
    const errors = [
      "HTTP 404",
      "HTTP 500",
      "Request failed with status code 429",
      "Request failed with status code 503",
    ];
    assert.deepEqual(listLabels(errors), errors);
  });

  it("join errors that differ only in values, and keep the values that all share", () => {
    const errors = Object.entries(CAUSES).flatMap(([cause, values]) => values.map((one) => cause.replace("…", one)));
    assert.deepEqual(listLabels(errors).sort(), Object.keys(CAUSES).sort());
  });

  it("join Node's errors for different files", () => {
    const errors = ["absent one", "absent/other.txt"].map((name) => {
      try {
        return readFileSync(name, "utf8");
      } catch (error) {
        return String(error);
      }
    });
    assert.deepEqual(listLabels(errors), ["Error: ENOENT: no such file or directory, open …"]);
  });

  it("keep errors apart that differ in a word", () => {
    const errors = [
      "user.save is not a function",
      "db.query is not a function",
      "S3Error: failed",
      "Http2Error: failed",
      "can't read, won't retry",
      "can't write, won't retry",
      "Net::ReadTimeout",
      "Net::OpenTimeout",
      "",
    ];
    assert.deepEqual(listLabels(errors), errors);
  });

  it("quote an error unchanged if all jobs have it", async () => {
    await fc.assert(
      fc.property(fc.string({ maxLength: 200 }), (rest) => {
        const error = `Error: ${rest}`.trim();
        assert.deepEqual(listLabels([error, error]), [error]);
      }),
    );
  });
});
