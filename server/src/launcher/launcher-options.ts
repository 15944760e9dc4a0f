// Parses the options of `rockpool up`, which `npm start` runs in a git clone.

import { randomBytes } from 'node:crypto';
import { networkInterfaces, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import {
  type Environment,
  INSTALLATION,
  IS_CLONE,
  readDeclared,
  readPort,
  UsageError,
} from '@rockpool/cli';
import { dataDirectory } from '@rockpool/system/directories';
import { isLocalhost, readHostName } from '../host-name.ts';
import { isMailboxWanted, readMailboxSizes } from '../mailbox/settings.ts';
import { findPhoneAddress, isPhoneAddress } from './phone-address.ts';

export interface LauncherOptions {
  readonly nodes: 1 | 3;
  readonly port: number;
  readonly dataDir: string;
  readonly fresh: boolean;
  readonly demo: boolean;
  /**
   * The data directory belongs to the demo and is deleted at the end, because nobody has the administrator's passkey
   * afterwards.
   */
  readonly isTemporary?: true;
  /** If the option is absent, the choice stored in the data directory applies. */
  readonly mailbox?: boolean;
  /** The public host name under which people on other machines open this Rockpool. */
  readonly host?: string;
  /** The URL of the ACME directory of the authority that issues the certificate for `host`. */
  readonly authority?: string;
  /** The IP address at which phones on the local network open this Rockpool. */
  readonly phoneAddress?: string;
}

export const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';

export const LAUNCHER_OPTIONS = {
  nodes: { value: '1|3', help: 'nodes on this machine: 3 (default), or 1', default: '3' },
  port: {
    value: 'PORT',
    help: 'port at which people open Rockpool: 8080 by default, 443 with --host',
  },
  data: {
    value: 'DIR',
    help: 'data directory: by default rockpool in ~/.local/share, on Windows in %LOCALAPPDATA%; .data in a clone of the repository',
  },
  host: {
    value: 'NAME',
    help: 'public host name, such as pool.example.org, under which other machines open Rockpool. It needs the ports 80 and 443, and a certificate from Let’s Encrypt, whose terms you accept with this option',
  },
  authority: {
    value: 'URL',
    help: 'ACME directory of another certificate authority',
    default: LETS_ENCRYPT,
  },
  phone: {
    help: 'lets phones on the local network open Rockpool too, with a certificate made here',
    default: false,
  },
  'phone-address': {
    value: 'IP',
    help: 'the same at this address, if the machine is on several networks',
  },
  mailbox: {
    help: 'runs the mailbox, which keeps sealed messages and files for devices that are away (the default for a new data directory)',
    default: false,
  },
  'no-mailbox': { help: 'runs none; a new data directory remembers that', default: false },
  fresh: { help: 'deletes the data directory first, after a question', default: false },
  yes: { help: 'skips that question', default: false },
  demo: {
    help: 'opens two browser windows as two people, with virtual passkeys; without --data, it keeps nothing',
    default: false,
  },
} as const;

/**
 * Returns the default data directory of `rockpool up`: next to the sources in a git clone, and otherwise in the user's
 * data directory.
 */
export function launcherData(env: Environment): string {
  if (IS_CLONE) return join(INSTALLATION, '.data');
  return dataDirectory('rockpool', env);
}

/** Throws a UsageError if an option is invalid. */
export function readLauncherOptions(args: readonly string[], env: Environment): LauncherOptions {
  const { values } = readDeclared(args, LAUNCHER_OPTIONS);
  const nodes = values.nodes === '1' ? 1 : values.nodes === '3' ? 3 : undefined;
  if (nodes === undefined) throw new UsageError('--nodes must be 1 or 3');
  const { fresh, demo, authority } = values;
  if (!URL.canParse(authority)) throw new UsageError(`--authority must be a URL, not ${authority}`);
  const host = values.host === undefined ? undefined : readHost(values.host);
  const hasPhones = values.phone || values['phone-address'] !== undefined;
  if (hasPhones && host !== undefined) {
    throw new UsageError('With --host, phones open that name. Leave out --phone.');
  }
  const mailbox = readMailboxChoice(values.mailbox, values['no-mailbox'], env);
  // The mailbox's variables are checked here, so that a mistake is reported at once and not only in the mailbox's log.
  if (mailbox !== false) readMailboxSizes(env);
  const usualPort = host === undefined || isLocalhost(host) ? '8080' : '443';
  const isTemporary = demo && values.data === undefined;
  const usualData = isTemporary
    ? join(tmpdir(), `rockpool-demo-${randomBytes(4).toString('hex')}`)
    : launcherData(env);
  return {
    nodes,
    port: readPort(values.port ?? usualPort),
    dataDir: resolve(values.data ?? usualData),
    fresh,
    demo,
    ...(isTemporary && { isTemporary }),
    ...(mailbox === undefined ? {} : { mailbox }),
    ...(host === undefined ? {} : { host, authority }),
    ...(hasPhones ? { phoneAddress: readPhoneAddress(values['phone-address']) } : {}),
  };
}

/**
 * Refuses options that were given to `npm start` without `--`. npm turns such options into variables, and .npmrc
 * silences its warning about that.
 */
export function refuseOptionsKeptByNpm(env: Environment): void {
  if (env['npm_lifecycle_event'] !== 'start' || env['npm_package_name'] !== 'rockpool') return;
  for (const name of Object.keys(LAUNCHER_OPTIONS)) {
    const value = env[`npm_config_${name.replaceAll('-', '_')}`];
    // `yes` is skipped, because npm has its own setting of that name, which people keep in their environment.
    if (value === undefined || name === 'yes') continue;
    // npm represents --no-NAME as an empty value.
    const option = value === '' ? `--no-${name}` : `--${name}`;
    throw new UsageError(
      `npm has kept ${option} for itself. Put -- before the options: npm start -- ${option} …`,
    );
  }
}

function readMailboxChoice(isOn: boolean, isOff: boolean, env: Environment): boolean | undefined {
  if (isOn && isOff) throw new UsageError('give either --mailbox or --no-mailbox');
  if (isOn || isOff) return isOn;
  return env['ROCKPOOL_MAILBOX']?.trim() ? isMailboxWanted(env) : undefined;
}

function readPhoneAddress(typed: string | undefined): string {
  const address = typed ?? findPhoneAddress(networkInterfaces());
  if (address === undefined) {
    throw new UsageError(
      'This machine is on no local network. Connect it to that of your phone, or name its address with --phone-address.',
    );
  }
  if (isPhoneAddress(address)) return address;
  throw new UsageError(
    `--phone-address must be an address on a local network, such as 192.168.1.20, not ${address}`,
  );
}

function readHost(typed: string): string {
  const read = readHostName(typed);
  if (!read.ok) throw new UsageError(`--host is ${read.words}`);
  return read.host;
}
