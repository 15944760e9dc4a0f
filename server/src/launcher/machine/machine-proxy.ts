// Opens the reverse proxy of an all-in-one machine, and manages its certificate.

import type { RequestListener } from 'node:http';
import type { Config } from '../../config.ts';
import {
  CHALLENGE,
  FORWARDED_CHALLENGE_HEADER,
  OtherMachines,
} from '../../neighbours/other-machines.ts';
import { OperatorFailure } from '../../operator-errors.ts';
import { Certificate } from '../certificate.ts';
import { writeCertificateStatus } from '../certificate-status.ts';
import { LOOPBACK } from '../free-ports.ts';
import { watchOwnCertificate } from '../own-certificate.ts';
import { openReverseProxy, type ReverseProxy } from '../reverse-proxy.ts';
import type { MachineSettings } from './machine-settings.ts';

/** Under /n/THIS_MACHINE/ a reverse proxy serves only its own node and mailbox, and forwards nothing to other machines. */
export const THIS_MACHINE = 'this-machine';
/** How often the proxy checks that its node is ready. A single machine checks rarely, because it cannot fail over. */
const PROBE_EVERY_MS = { single: 30_000, several: 1_000 };

export interface MachineProxy {
  readonly proxy: ReverseProxy;
  /** The node checks the reverse proxy at this URL. */
  readonly innerUrl: string;
  /** Returns false while browsers cannot connect for lack of a certificate. */
  isOpen(): boolean;
  /** Obtains and renews the certificate, if the proxy serves TLS. Returns a function that stops the renewal. */
  keepCertificate(): () => void;
}

interface Deps {
  readonly mailboxPort: number | undefined;
  changed(): void;
  say(words: string): void;
}

/** Rejects with an OperatorFailure. */
export async function openMachineProxy(
  { behindProxy, relay, certificate, authority, dataDir }: MachineSettings,
  config: Config,
  { mailboxPort, changed, say }: Deps,
): Promise<MachineProxy> {
  const origin = new URL(config.publicOrigin);
  const [host = '', ...formerHosts] = config.origins.map((each) => new URL(each).hostname);
  const publicPort = Number(origin.port || (origin.protocol === 'https:' ? 443 : 80));
  const hasTls = origin.protocol === 'https:' && behindProxy === undefined;
  const { host: address = LOOPBACK, port = publicPort } = behindProxy ?? {};
  const others =
    config.forming.nodes.length > 0
      ? new OtherMachines({ host, formerHosts, port: publicPort, nodes: [THIS_MACHINE] })
      : undefined;
  const acme = new Certificate({ host, formerHosts, authority, dataDir, say });
  const proxy = await openReverseProxy({
    ...{ host, port, mailboxPort, changed },
    upstreams: [{ name: THIS_MACHINE, port: config.http.port }],
    plain: hasTls ? servePlain(acme, others) : undefined,
    machine: {
      ...{ formerHosts, others },
      address: hasTls ? undefined : address,
      isBehindProxy: behindProxy !== undefined,
      relayPort: relay?.port,
      probeEveryMs: PROBE_EVERY_MS[others ? 'several' : 'single'],
    },
  }).catch(({ code, message }: NodeJS.ErrnoException) => {
    const remedy =
      code === 'EADDRNOTAVAIL'
        ? 'Name an address of this machine in ROCKPOOL_BEHIND_PROXY.'
        : 'If a web server has that port, run Rockpool behind it (docs/operating/proxies.md).';
    throw new OperatorFailure(
      code === 'EACCES' ? 'LAUNCHER_PORT_FORBIDDEN' : 'LAUNCHER_PORT_IN_USE',
      `Rockpool's reverse proxy cannot listen: ${message}. ${remedy}`,
    );
  });
  const use = proxy.useCertificate.bind(proxy);
  return {
    proxy,
    innerUrl: `${hasTls ? 'https' : 'http'}://${address}:${port}`,
    isOpen: () => !hasTls || Boolean(certificate) || acme.isInUse,
    keepCertificate() {
      writeCertificateStatus(dataDir);
      if (!hasTls) return () => {};
      if (certificate) return watchOwnCertificate(certificate, [host, ...formerHosts], use, say);
      void acme.keepTrying((obtained) => {
        use(obtained);
        changed();
      });
      return () => acme.close();
    },
  };
}

/**
 * The certificate authority may connect to any address of the host name, so a machine asks the other machines for the
 * answer to a challenge that it does not know.
 */
function servePlain(acme: Certificate, others: OtherMachines | undefined): RequestListener {
  return (request, response) => {
    const { url = '/', headers } = request;
    if (!others || !CHALLENGE.test(url) || acme.knows(url) || FORWARDED_CHALLENGE_HEADER in headers)
      return acme.serve(request, response);
    others.answerToChallenge(url, headers.host).then(
      (answer) => response.end(answer),
      () => response.writeHead(404).end(),
    );
  };
}
