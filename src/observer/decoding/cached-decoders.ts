import type { Address } from "../../core/address";
import type { ValueDecoder } from "../../core/contract/decoding";

/** The methods of an `Observer` that give the decoder of a connection, and that of a profile. */
export interface Decoders {
  decoder(address: Address, signal: AbortSignal): Promise<ValueDecoder | undefined>;
  createDecoder(profile: string): ValueDecoder;
}

/** Keeps the last connection's decoder during one call, since asking the session costs more than decoding a value. */
export function cacheDecoders(observer: Decoders): Decoders {
  let last: { readonly address: Address; readonly decoder: Promise<ValueDecoder> } | undefined;
  const createDecoder: Decoders["createDecoder"] = (...request) => observer.createDecoder(...request);
  return {
    createDecoder,
    decoder(address, signal) {
      const { profile, connection } = address;
      if (last?.address.profile !== profile || last.address.connection !== connection)
        last = { address, decoder: observer.decoder(address, signal).then((own) => own ?? createDecoder(profile)) };
      return last.decoder;
    },
  };
}
