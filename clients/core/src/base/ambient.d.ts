// Declares the platform types that the engine may use although it compiles without the DOM and Node libraries. The key
// types of WebCrypto are in webcrypto/keys.d.ts, because Node's types lack only those.

declare class TextEncoder {
  encode(text: string): Uint8Array<ArrayBuffer>;
}

declare class TextDecoder {
  constructor(label?: string, options?: { fatal?: boolean });
  decode(bytes: Uint8Array): string;
}
