// Security headers of every response of a node, and of the agent to its window: the browser runs only scripts of this origin, no other page may embed this one, and Trusted Types
// keep text from becoming markup or code.

/** The only Trusted Types policy of the web client. It creates nothing but the URL of the client's worker script. */
const TRUSTED_TYPES_POLICY = 'rockpool-worker';
const ONE_YEAR_SECONDS = 31_536_000;

export function securityHeaders(...origins: readonly string[]): Readonly<Record<string, string>> {
  const secure = origins.every((origin) => origin.startsWith('https:'));
  const policy = [
    "default-src 'none'",
    // The decoders of HEIC and of scanned PDFs are WebAssembly. This does not allow eval().
    "script-src 'self' 'wasm-unsafe-eval'",
    "style-src 'self'",
    "img-src 'self' blob: data:",
    "font-src 'self'",
    "media-src 'self' blob:",
    `connect-src 'self' ${origins.map((origin) => origin.replace(/^http/, 'ws')).join(' ')}`,
    "worker-src 'self'",
    "manifest-src 'self'",
    "require-trusted-types-for 'script'",
    `trusted-types ${TRUSTED_TYPES_POLICY}`,
    "frame-ancestors 'none'",
    "base-uri 'none'",
    "form-action 'none'",
  ];
  return {
    'content-security-policy': policy.join('; '),
    'cross-origin-opener-policy': 'same-origin',
    'cross-origin-resource-policy': 'same-origin',
    'x-content-type-options': 'nosniff',
    'referrer-policy': 'no-referrer',
    ...(secure ? { 'strict-transport-security': `max-age=${ONE_YEAR_SECONDS}` } : {}),
  };
}
