let loaded: typeof import('./hpke.ts') | undefined;

/** Only a device with an account seals or opens anything, so the first page of a new person goes without the library. */
export async function loadHpke(): Promise<typeof import('./hpke.ts')> {
  loaded ??= await import('./hpke.ts');
  return loaded;
}
