// Loads code on demand. In a browser, loading needs the network, so it can fail and succeed later.

export class CodeNotLoaded extends Error {}

/** Wraps `load` and caches its result. A failed load rejects with CodeNotLoaded, and the next call tries again. */
export function loadOnce<Code>(load: () => Promise<Code>): () => Promise<Code> {
  let loading: Promise<Code> | undefined;
  return () => {
    loading ??= load().catch((cause: unknown) => {
      loading = undefined;
      throw new CodeNotLoaded('code could not be loaded', { cause });
    });
    return loading;
  };
}
