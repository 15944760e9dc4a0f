// Checks the mailbox at each address of the public host name. Devices may use any address, so all addresses must lead
// to the same mailbox.

import { get } from 'node:https';
import { mailboxVerdict } from '@rockpool/cli';
import { decodeKnownFields } from '@rockpool/protocol';
import { MAILBOX_PATH, mailboxInfoSchema } from '@rockpool/protocol/mailbox';
import type { Finding } from '../findings/finding.ts';
import { healthFindings } from '../findings/service-findings.ts';
import type { Place } from '../health/ask-reverse-proxy.ts';
import {
  ERROR_HEADER,
  INSTANCE_HEADER,
  type MailboxHealth,
  readHealthHeader,
  VERSIONS_HEADER,
} from '../observability/service-health.ts';
import { joinWithAnd } from '../phrases.ts';

const TIMEOUT_MS = 5000;
const ANSWER_BYTES_MAX = 1024;

const VERSIONED_BUCKET_FINDING: Finding = {
  check: 'mailbox',
  tone: 'bad',
  words: 'the bucket of the backups keeps versions, so what people delete stays there',
  remedy:
    'Allow its key to list and delete versions, or suspend its versioning. Then delete the former versions (docs/operating/pool-backups.md).',
};

interface Answer {
  readonly status?: number | undefined;
  readonly instance?: string | string[] | undefined;
  readonly keepsVersions?: boolean;
  readonly health?: MailboxHealth | undefined;
  readonly body: Uint8Array;
}

export async function mailboxFindings(
  places: readonly Place[],
  ca?: string,
): Promise<readonly Finding[]> {
  const check = 'mailbox';
  const answers = await Promise.all(places.map((place) => ask(place, ca)));
  const verdicts = answers.map(({ status = 502, body }) => {
    const info = decodeKnownFields(body, mailboxInfoSchema, ANSWER_BYTES_MAX);
    return mailboxVerdict(status < 500 && status !== 429, info.ok ? info.value : undefined);
  });
  const living = answers.filter((_, place) => verdicts[place]?.state !== 'down');
  if (new Set(living.map(({ instance }) => instance)).size > 1) {
    const words = 'the machines do not all lead to the same mailbox';
    const remedy =
      'Let the others stand by, or name one as ROCKPOOL_MAILBOX_MACHINE (docs/operating/other-ways.md).';
    return [{ check, tone: 'bad', words, remedy }];
  }
  const down = places.filter((_, place) => verdicts[place]?.state === 'down');
  if (living.length > 0 && down.length > 0) {
    const words = `the mailbox runs, but is not reached through ${joinWithAnd(down.map((it) => it.address))}`;
    const remedy =
      'Start the mailbox there, and open the port of the mailboxes between the machines.';
    return [{ check, tone: 'bad', words, remedy }];
  }
  const worst = verdicts.find(({ remedy }) => remedy !== undefined) ?? verdicts[0];
  if (worst === undefined) return [];
  const { state: _, ...said } = worst;
  const versions = answers.some((it) => it.keepsVersions) ? [VERSIONED_BUCKET_FINDING] : [];
  const url = `https://${places[0]?.hostname}${MAILBOX_PATH}`;
  const errors = healthFindings({ kind: 'mailbox', url, state: 'up', ...living[0]?.health });
  if (errors.length > 0) return [...errors, ...versions];
  return [{ check, tone: said.remedy === undefined ? 'good' : 'bad', ...said }, ...versions];
}

function ask({ address, port, hostname }: Place, ca: string | undefined): Promise<Answer> {
  const where = { host: address, port, servername: hostname, headers: { host: hostname } };
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  return new Promise((resolve) => {
    get({ ...where, path: MAILBOX_PATH, agent: false, signal, ca }, (response) => {
      const { statusCode: status, headers } = response;
      let body = Buffer.of();
      response.on('data', (chunk: Buffer) => {
        body = Buffer.concat([body, chunk]);
        if (body.length > ANSWER_BYTES_MAX) response.destroy();
      });
      const [instance, keepsVersions] = [headers[INSTANCE_HEADER], VERSIONS_HEADER in headers];
      const health = readHealthHeader(headers[ERROR_HEADER]);
      response.on('close', () => resolve({ status, instance, keepsVersions, health, body }));
    }).on('error', () => resolve({ body: Buffer.of() }));
  });
}
