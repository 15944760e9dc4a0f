// scp and rsync, with an sshd that accepts only a key made for this run.

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freeTcpPort } from '@rockpool/server';
import { execute, type OpenSharing, runTogether, untilPrinted } from './sharing.ts';

export const SSHD = '/usr/sbin/sshd';

/** The address of sshd, and the arguments before a command that run it on each side. */
interface Ends {
  readonly address: string;
  readonly sender: readonly string[];
  readonly receiver: readonly string[];
}
const LOOPBACK: Ends = { address: '127.0.0.1', sender: [], receiver: [] };

export function withSsh(
  program: 'scp' | 'rsync',
  { address, sender, receiver } = LOOPBACK,
): OpenSharing {
  return async (directory, start) => {
    const at = (name: string) => join(directory, name);
    const port = await freeTcpPort();
    for (const key of ['host', 'user']) {
      await execute('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', at(key)]);
    }
    await writeFile(at('known'), `[${address}]:${port} ${await readFile(at('host.pub'))}`);
    const server = [
      `ListenAddress ${address}:${port}`,
      `HostKey ${at('host')}`,
      `AuthorizedKeysFile ${at('user.pub')}`,
      'AuthenticationMethods publickey',
      'PidFile none',
      // The temporary directory is writable by all.
      'StrictModes no',
      'Subsystem sftp internal-sftp',
    ];
    const client = [
      `Port ${port}`,
      `IdentityFile ${at('user')}`,
      `UserKnownHostsFile ${at('known')}`,
      'IdentitiesOnly yes',
      'IdentityAgent none',
      'BatchMode yes',
    ];
    await writeFile(at('server'), server.join('\n'));
    await writeFile(at('client'), client.join('\n'));
    // As root, sshd needs this directory, which otherwise its service makes.
    if (process.getuid?.() === 0) await mkdir('/run/sshd', { recursive: true, mode: 0o755 });
    const sshd = await start({
      command: SSHD,
      enter: receiver,
      args: ['-D', '-e', '-f', at('server')],
    });
    await untilPrinted(sshd, 'Server listening');
    const into = at('into');
    await mkdir(into);
    const options =
      program === 'scp' ? ['-r', '-F', at('client')] : ['-a', '-e', `ssh -F ${at('client')}`];
    const share = (path: string) =>
      runTogether({
        command: program,
        enter: sender,
        args: [...options, path, `${address}:${into}/`],
      });
    return { into, servers: [sshd], share };
  };
}
