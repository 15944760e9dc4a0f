// Parses the options of the demo. Anybody could copy its virtual passkeys, so it only opens pages of this machine.
import { parseArgs } from 'node:util';

/** The origin of the running Rockpool, and the link that creates its first account. */
export interface DemoOptions {
  readonly origin: string;
  readonly link: string;
}

/** Returns the options, or the reason why the demo cannot start. */
export function readDemoOptions(args: readonly string[]): DemoOptions | string {
  const { origin, link } = parse(args);
  if (origin === undefined) {
    return 'The demo needs --origin URL and --link FIRST_ADMIN_LINK; rockpool up --demo passes both.';
  }
  if (!isLocal(origin)) {
    return 'The demo uses virtual passkeys, which anybody could copy: it only opens http://localhost.';
  }
  if (link === undefined) {
    return 'The demo needs an empty Rockpool, but this one already has an administrator: name another directory with --data, or delete everything with --fresh.';
  }
  if (URL.parse(link)?.origin !== URL.parse(origin)?.origin) {
    return 'The link has another origin than --origin.';
  }
  return { origin: new URL(origin).origin, link };
}

function parse(args: readonly string[]): Partial<DemoOptions> {
  try {
    const options = { origin: { type: 'string' }, link: { type: 'string' } } as const;
    return parseArgs({ args: [...args], options }).values;
  } catch {
    return {};
  }
}

function isLocal(origin: string): boolean {
  const url = URL.parse(origin);
  return url?.protocol === 'http:' && url.hostname === 'localhost';
}
