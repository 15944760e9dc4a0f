// The origins that an app may have.

const ORIGIN_CHARS_MAX = 255;
const PORT = '(?::[1-9][0-9]{0,4})?';
const LOCAL = new RegExp(
  `^https?://(?:(?:[a-z0-9-]+\\.)*localhost|127\\.0\\.0\\.1|\\[::1\\])${PORT}$`,
);
const SECURE = new RegExp(`^https://(?:[a-z0-9_.-]+|\\[[0-9a-f:]+\\])${PORT}$`);

/** Whether this is the origin of a page on the browser's own computer. */
export function isLocalOrigin(origin: string): boolean {
  return LOCAL.test(origin);
}

/** Whether pages of this origin have WebCrypto: it is https, or local. */
export function isAppOrigin(origin: string): boolean {
  return origin.length <= ORIGIN_CHARS_MAX && (SECURE.test(origin) || isLocalOrigin(origin));
}
