import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A certificate authority for one test, made with openssl in a folder that `remove` deletes. */
export class Authority {
  readonly folder = mkdtempSync(join(tmpdir(), "observer-ca-"));

  constructor() {
    this.openssl("req", "-x509", ...NEW_KEY, "-keyout", "ca.key", "-out", "ca.crt", "-days", "30", "-subj", SUBJECT);
  }

  /** the path of a PEM file: `ca.crt`, `<name>.crt`, `<name>.key` */
  file(name: string): string {
    return join(this.folder, name);
  }

  read(name: string): Buffer {
    return readFileSync(this.file(name));
  }

  /** Makes `<name>.crt` and `<name>.key` for a name. */
  sign(name: string, { days = 30 }: { readonly days?: number } = {}): void {
    this.createRequest(name);
    const ca = ["-CA", "ca.crt", "-CAkey", "ca.key", "-CAcreateserial"];
    this.openssl("x509", "-req", "-in", `${name}.csr`, ...ca, "-days", `${days}`, "-out", `${name}.crt`);
  }

  /** Like `sign`, but the certificate has expired. The issuer's files are `<by>.crt` and `<by>.key`. */
  signExpired(name: string, by = "ca"): void {
    this.createRequest(name);
    this.signInPast(name, by, "leaf");
  }

  /** Makes `<name>.crt`, an expired certificate with the name and the key of this authority. */
  copyExpired(name: string): void {
    this.openssl("req", "-new", "-key", "ca.key", "-out", `${name}.csr`, "-subj", SUBJECT);
    this.signInPast(name, "ca", "authority");
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  private createRequest(name: string): void {
    this.openssl("req", ...NEW_KEY, "-keyout", `${name}.key`, "-out", `${name}.csr`, "-subj", `/CN=${name}`);
  }

  /** Only `openssl ca` takes dates in every version. The `x509` of 3.0 has no option for them, and 3.6 refuses `-days -1`. */
  private signInPast(name: string, by: string, extensions: "leaf" | "authority"): void {
    writeFileSync(this.file("ca.cnf"), CA_CONFIGURATION);
    writeFileSync(this.file("index.txt"), "");
    const options = ["-batch", "-notext", "-config", "ca.cnf", "-create_serial", "-extensions", extensions];
    const issuer = ["-cert", `${by}.crt`, "-keyfile", `${by}.key`];
    const dates = ["-startdate", "200101000000Z", "-enddate", "200102000000Z"];
    this.openssl("ca", ...options, ...issuer, ...dates, "-in", `${name}.csr`, "-out", `${name}.crt`);
  }

  private openssl(...args: readonly string[]): void {
    execFileSync("openssl", args, { cwd: this.folder, stdio: "pipe" });
  }
}

const NEW_KEY = ["-newkey", "rsa:2048", "-nodes"];
const SUBJECT = "/CN=authority";

const CA_CONFIGURATION = `[ca]
default_ca = own
[own]
database = index.txt
serial = serial.txt
new_certs_dir = .
default_md = sha256
policy = names
[names]
commonName = supplied
[leaf]
basicConstraints = CA:FALSE
[authority]
basicConstraints = critical,CA:TRUE
subjectKeyIdentifier = hash
`;
