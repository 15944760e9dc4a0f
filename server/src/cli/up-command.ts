// `rockpool up`: a complete Rockpool on this machine, to try it out and for development.

import type { Subcommand } from '@rockpool/cli';
import { readLauncherOptions } from '../launcher/launcher-options.ts';

export const upCommand: Subcommand = {
  name: 'up',
  summary: 'runs a complete Rockpool on this machine, to try it out',
  usage: [
    'rockpool up [--nodes 1|3] [--port PORT] [--data DIR] [--host NAME [--authority URL]] [--phone] [--fresh] [--demo]',
    '',
    '  --nodes N        nodes on this machine: 3 (default), or 1',
    '  --port PORT      port at which people open Rockpool: 8080 by default, 443 with --host',
    '  --data DIR       data directory: ~/.local/share/rockpool by default, .data in a clone of the repository',
    '  --host NAME      public host name, such as pool.example.org, under which other machines open Rockpool. It needs the',
    '                   ports 80 and 443, and a certificate from Let’s Encrypt, whose terms you accept with this option',
    '  --authority URL  ACME directory of another certificate authority',
    '  --phone          lets phones on the local network open Rockpool too, with a certificate made here',
    '  --phone-address IP  the same at this address, if the machine is on several networks',
    '  --fresh          deletes the data directory first (asks at a terminal)',
    '  --demo           opens two browser windows as two people, with virtual passkeys',
    '',
    'Everything runs on this machine, so it is not highly available (docs/operations.md).',
  ].join('\n'),
  async run({ args, env, stopped }) {
    const options = readLauncherOptions(args, env);
    const { launch } = await import('../launcher/launch.ts');
    return launch(options, stopped);
  },
};
