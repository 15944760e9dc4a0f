// `rockpool relay`: runs only the relay, for nodes that another program starts.

import { isIPv4 } from 'node:net';
import { command, readPort, UsageError } from '@rockpool/cli';
import { readClusterSecret } from '../forming-settings.ts';
import { watchOwnCertificate } from '../launcher/own-certificate.ts';
import { Relay } from '../launcher/run-relay.ts';
import { OperatorFailure } from '../operator-errors.ts';
import { Problem } from '../setting-values.ts';
import { isHost } from '../turn/compose-services.ts';
import { relaySecretOf } from '../turn/relay-access.ts';

export const relayCommand = command({
  name: 'relay',
  summary: 'runs a relay (coturn) for devices that find no direct path',
  forms: ['--host --cluster-secret-file [--port] [--address] [--certificate [--tls-port]]'],
  options: {
    host: { value: 'NAME', help: 'the name or IPv4 address at which clients reach it' },
    'cluster-secret-file': { value: 'FILE', help: 'as ROCKPOOL_CLUSTER_SECRET_FILE of the nodes' },
    port: { value: 'PORT', help: 'for UDP and TCP (default: 3479)', default: '3479' },
    address: { value: 'IP', help: 'public IPv4 address of this machine (default: from DNS)' },
    certificate: { value: 'FILE', help: 'PEM file or folder with key and certificate, for TLS' },
    'tls-port': { value: 'PORT', help: 'for TLS (default: 5349)', default: '5349' },
  },
  notes: 'Name it in ROCKPOOL_TURN_URLS of the nodes, and give them no other TURN setting.',
  async run({ terminal, stopped, options }) {
    const { host = '', address, certificate } = options;
    if (!isHost(host)) throw new UsageError('--host must be a host name or an IPv4 address');
    if (address !== undefined && !isIPv4(address))
      throw new UsageError('--address must be an IPv4 address');
    const secret = readClusterSecret(options['cluster-secret-file'] ?? '');
    if (secret === undefined || secret instanceof Problem)
      throw new UsageError(`--cluster-secret-file ${secret?.words ?? 'is missing'}`);
    const port = readPort(options.port);
    const tlsPort = certificate === undefined ? undefined : readPort(options['tls-port']);
    const say = (words: string) => terminal.out(words);
    const place = { host, address, port, tlsPort };
    const relay = new Relay({ ...place, secret: relaySecretOf(secret), say });
    let stopWatching = () => {};
    try {
      if (certificate !== undefined)
        stopWatching = watchOwnCertificate(
          certificate,
          [host],
          relay.useCertificate.bind(relay),
          say,
        );
      await relay.start();
      await stopped;
      return 0;
    } catch (error) {
      if (!(error instanceof OperatorFailure)) throw error;
      terminal.error(error.message);
      return 1;
    } finally {
      stopWatching();
      await relay.stop();
    }
  },
});
