import {
  createSecureContext,
  getCACertificates,
  rootCertificates,
  type SecureContext,
  type SecureContextOptions,
} from "node:tls";
import { getOrCreate } from "../../core/collections/group-by";
import type { TlsSettings } from "../../core/contract/server";
import type { SessionContext } from "../../core/contract/system";
import { isFailure } from "../../core/failure";
import { text } from "../../core/text";
import { systemWords } from "../../systems/kit/network-failure";
import { adaptToBoringSsl, IS_BORINGSSL } from "./boringssl";
import { invalid, listCertificateFiles, readCertificateFile } from "./certificate-file";
import { type ClientIdentity, chooseIdentity } from "./client-identity";
import type { FileContents } from "./file-contents";

export interface LoadedTls {
  readonly context: SecureContext;
  /** number of certificates in `ca` and `trustStore` */
  readonly authorities: number;
  readonly client?: Pick<ClientIdentity, "certificate" | "isAmbiguous"> & { readonly field: string };
}

/**
 * The contexts of connections without files, by whether they have the system's authorities. They are shared, because
 * parsing the authorities blocks the thread.
 */
const machineContexts = new Map<boolean, SecureContext>();

export const trustsMachine = (tls: TlsSettings): boolean =>
  tls.alsoTrusts === "machine" || (tls.ca === undefined && tls.trustStore === undefined);

/**
 * Reads the files of the settings. Rejects with a failure that names the wrong field.
 * @param system the operating system's authorities
 */
export async function loadTls(
  tls: TlsSettings,
  secret: SessionContext["secret"],
  system: readonly string[] = [],
): Promise<LoadedTls> {
  const files = listCertificateFiles(tls);
  if (!files.length) {
    const create = () => createSecureContext(buildOptions(listMachineAuthorities(system)));
    return { context: getOrCreate(machineContexts, system.length > 0, create), authorities: 0 };
  }
  const trusted = new Set<string>();
  let own: FileContents = { certificates: [], keys: [] };
  for (const file of files) {
    const { certificates, keys } = await readCertificateFile(file, secret);
    if (file.isTrust) for (const certificate of certificates) trusted.add(certificate);
    else own = { certificates: file.name === "key" ? own.certificates : certificates, keys };
  }
  const publicRoots = tls.ca !== undefined && tls.alsoTrusts !== "nobody" ? rootCertificates : [];
  const trust = {
    ...buildOptions([...(trustsMachine(tls) ? listMachineAuthorities(system) : publicRoots), ...trusted]),
    // In Java every entry of a trust store is an anchor, also an intermediate or the server's own certificate.
    allowPartialTrustChain: tls.trustStore !== undefined,
  };
  const [field, keyField = field] = files.filter(({ isTrust }) => !isTrust).map((file) => file.field);
  if (!field || !keyField) return { context: createSecureContext(trust), authorities: trusted.size };
  try {
    const { key, chain, ...client } = chooseIdentity(own) ?? throwMismatch(keyField, field);
    const context = createSecureContext({ ...trust, key, cert: chain });
    return { context, authorities: trusted.size, client: { ...client, field } };
  } catch (error) {
    if (isFailure(error)) throw error;
    const what = text("The client certificate in the field “{0}” cannot be used.", field);
    throw invalid(field, what, text("Ask for a new client certificate."), systemWords(error));
  }
}

const buildOptions = (ca: string[]): SecureContextOptions => (IS_BORINGSSL ? adaptToBoringSsl(ca) : { ca });

function throwMismatch(keyField: string, certificateField: string): never {
  throw invalid(
    keyField,
    text("The key in the field “{0}” does not match the certificate in “{1}”.", keyField, certificateField),
    text("Use the key for which the certificate was issued."),
  );
}

/** The default ones are Node's public authorities, and those in NODE_EXTRA_CA_CERTS. */
const listMachineAuthorities = (system: readonly string[]): string[] => [
  ...new Set([...getCACertificates("default"), ...system].map((pem) => pem.trim())),
];
