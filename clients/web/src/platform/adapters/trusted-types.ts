// Defines the only Trusted Types policy that the page's Content-Security-Policy allows. The policy accepts only worker
// scripts of this build, so no HTML and no other script can be created from text.

interface TrustedScriptUrl {
  toString(): string;
}
interface TrustedTypes {
  createPolicy(
    name: string,
    rules: { createScriptURL(url: string): string },
  ): { createScriptURL(url: string): TrustedScriptUrl };
}

/** This name must match the server's Content-Security-Policy (`trusted-types rockpool-worker`). */
const POLICY = 'rockpool-worker';

const types = (globalThis as { trustedTypes?: TrustedTypes }).trustedTypes;
const policy = types?.createPolicy(POLICY, {
  createScriptURL(url) {
    const { origin, pathname } = new URL(url, location.href);
    if (origin !== location.origin || !/\.m?js$/.test(pathname)) {
      throw new TypeError(
        'the worker was not started, because its script does not belong to this page',
      );
    }
    return url;
  },
});

export function trustedWorkerUrl(url: string): string {
  // Browsers with Trusted Types require the policy's object; the DOM types only allow strings.
  return policy === undefined ? url : (policy.createScriptURL(url) as unknown as string);
}
