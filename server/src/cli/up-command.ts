// `rockpool up`: a complete Rockpool on this machine, to try it out and for development.

import { command } from '@rockpool/cli';
import { LAUNCHER_OPTIONS, readLauncherOptions } from '../launcher/launcher-options.ts';

export const upCommand = command({
  name: 'up',
  summary: 'runs a complete Rockpool on this machine, to try it out',
  forms: [
    '[--nodes] [--port] [--data] [--host [--authority]] [--phone] [--mailbox] [--no-mailbox] [--fresh] [--demo]',
  ],
  options: LAUNCHER_OPTIONS,
  notes:
    'Everything runs on this machine, so it is not highly available (docs/operating/operations.md).',
  async run({ args, env, stopped }) {
    const options = readLauncherOptions(args, env);
    const { launch } = await import('../launcher/launch.ts');
    return launch(options, stopped);
  },
});
