// Checks which web origins an app may have.

const ORIGIN_CHARS_MAX = 255;
const PORT = '(?::[1-9][0-9]{0,4})?';
const LOCAL = new RegExp(
  `^https?://(?:(?:[a-z0-9-]+\\.)*localhost|127\\.0\\.0\\.1|\\[::1\\])${PORT}$`,
);
const SECURE = new RegExp(`^https://(?:[a-z0-9_.-]+|\\[[0-9a-f:]+\\])${PORT}$`);

/** Returns true for the origin of a page that is served from the browser's own computer. */
export function isLocalOrigin(origin: string): boolean {
  return LOCAL.test(origin);
}

/** Returns true for https and local origins, whose pages have WebCrypto. */
export function isAppOrigin(origin: string): boolean {
  return origin.length <= ORIGIN_CHARS_MAX && (SECURE.test(origin) || isLocalOrigin(origin));
}
