// `rockpool notify`: runs a service that signs and forwards Web Push messages, for clusters whose nodes should not
// contact the browsers' push services themselves.

import { randomBytes } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { command, readPort, readShortFile, UsageError } from '@rockpool/cli';
import { type Bytes, fromBase64url, toBase64url } from '@rockpool/protocol';
import { parsePushServices } from '../push-services.ts';
import { Problem, parseAddress, parseLogFormat, parseProxies } from '../setting-values.ts';

const SECRET_BYTES = 32;
const KEY_FILE_BYTES_MAX = 1024;

export const notifyCommand = command({
  name: 'notify',
  summary: 'runs only the service that passes notifications on to browsers',
  forms: ['--contact [--key-file] [--address] [--port] [--push-services] [--trusted-proxies]'],
  options: {
    contact: {
      value: 'URL',
      help: 'mailto: or https: address at which push services can reach you',
      default: '',
    },
    'key-file': {
      value: 'FILE',
      help: 'made at the first start; with another key, browsers have to subscribe anew (default: notify.key)',
      default: 'notify.key',
    },
    address: {
      value: 'IP',
      help: 'IP address to listen on, behind a proxy that has the certificate (default: 127.0.0.1)',
      default: '127.0.0.1',
    },
    port: { value: 'PORT', help: 'port to listen on (default: 8070)', default: '8070' },
    'push-services': {
      value: 'LIST',
      help: 'known (Google, Mozilla, Apple, Microsoft) and further origins, separated by commas (default: known)',
      default: 'known',
    },
    'trusted-proxies': {
      value: 'LIST',
      help: 'addresses or networks of proxies whose X-Forwarded-For is used (default: loopback)',
      default: 'loopback',
    },
  },
  notes: [
    'It serves any number of clusters, whose nodes name it in ROCKPOOL_NOTIFY_SERVICE. It can read no message.',
    'Warnings are JSON lines, or text with ROCKPOOL_LOG_FORMAT=text.',
  ].join('\n'),
  async run({ env, terminal, stopped, options }) {
    const { contact } = options;
    if (!/^(mailto:[^\s@]+@|https:\/\/)[^\s@]+$/.test(contact))
      throw new UsageError('--contact must be an address such as mailto:you@example.org');
    const host = valueOrThrow('--address', parseAddress(options.address));
    const port = readPort(options.port);
    const settings = {
      contact,
      services: valueOrThrow('--push-services', parsePushServices(options['push-services'])),
      trustedProxies: valueOrThrow('--trusted-proxies', parseProxies(options['trusted-proxies'])),
      logFormat: valueOrThrow(
        'ROCKPOOL_LOG_FORMAT',
        parseLogFormat(env['ROCKPOOL_LOG_FORMAT'] || 'json'),
      ),
      logLevel: 'warn',
    } as const;
    const keyFile = resolve(options['key-file']);
    const isNew = !existsSync(keyFile);
    const secret = secretIn(keyFile, isNew);
    if (secret === undefined) {
      const what = isNew ? 'cannot be written' : 'is no key of rockpool notify, or cannot be read';
      terminal.error(`${keyFile} ${what}. Name another file with --key-file.`);
      return 1;
    }
    if (isNew) terminal.out(`Made a key in ${keyFile}. Keep it: subscriptions depend on it.`);
    // The service's code is imported on demand, because the other commands do not need it.
    const { createNotifyService } = await import('../push/notify-service.ts');
    const app = createNotifyService({ ...settings, secret }, (line) => terminal.error(line.trim()));
    const url = await app.listen({ host, port }).catch(() => undefined);
    if (url === undefined) {
      terminal.error(`Port ${port} of ${host} cannot be used. Choose another --port or --address.`);
      return 1;
    }
    terminal.out(`Notifications are passed on at ${url}/notify`);
    await stopped;
    await app.close();
    return 0;
  },
});

function valueOrThrow<T>(name: string, value: T | Problem): T {
  if (value instanceof Problem) throw new UsageError(`${name} ${value.words}`);
  return value;
}

function secretIn(path: string, isNew: boolean): Bytes | undefined {
  try {
    const text = `${toBase64url(randomBytes(SECRET_BYTES))}\n`;
    if (isNew) writeFileSync(path, text, { mode: 0o600, flag: 'wx', flush: true });
    const secret = fromBase64url(readShortFile(path, KEY_FILE_BYTES_MAX).trim());
    return secret?.length === SECRET_BYTES ? secret : undefined;
  } catch {
    return undefined;
  }
}
