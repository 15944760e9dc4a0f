// `rockpool doctor` on a server: checks a running node, and its public host name as clients see it.

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { command, type Environment, UsageError } from '@rockpool/cli';
import { askFacts, askPeers, ControlError } from '../control/control-client.ts';
import { type Finding, findingsText } from '../findings/finding.ts';
import { lostChanges, undecided } from '../findings/next-step.ts';
import { nodeFindings, relayFindings } from '../findings/node-findings.ts';
import { serviceFindings } from '../findings/service-findings.ts';
import { readHostName } from '../host-name.ts';
import { certificateFindings } from '../launcher/certificate-status.ts';
import { Problem, parseStunUrls } from '../setting-values.ts';
import { isInCompose } from '../turn/compose-services.ts';
import { runningNodeDirectory } from './data-directory.ts';
import { commandFor, type PublicService, publicFindings, usualStunUrl } from './doctor-public.ts';

/** Docker and Podman each put one of these files into every container. */
const CONTAINER_FILES = ['/.dockerenv', '/run/.containerenv'];
/** deploy/guard creates this file when it refuses new settings and runs the services with the last accepted ones. */
const FALLBACK_FILE = '/settings/fallback';

export const doctorCommand = command({
  name: 'doctor',
  summary: 'checks a running node and its public host name, and says what to do',
  forms: ['[--data] [--json]', '--host [--stun] [--json]'],
  options: {
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
    host: {
      value: 'NAME',
      help: 'checks only addresses, certificates, clocks, cluster and STUN of this host name; needs no node',
    },
    stun: {
      value: 'URLS',
      help: 'with --host: its STUN servers, separated by commas, or none (else stun:NAME:3478)',
    },
    json: { help: 'prints one JSON object' },
  },
  notes: 'Exit code 1 if there is a problem. The report names no secret, account or pool.',
  async run({ env, terminal, options: { host, stun, data, json } }) {
    if (stun !== undefined && host === undefined) throw new UsageError('--stun needs --host');
    try {
      const findings =
        host === undefined
          ? [
              ...refusedSettings(env),
              ...(await checkNode(await runningNodeDirectory(env, data), env)),
            ]
          : await checkHost(host, stun);
      const ok = findings.every(({ tone }) => tone !== 'bad');
      terminal.out(json === true ? JSON.stringify({ ok, findings }) : findingsText(findings));
      return ok ? 0 : 1;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});

export function refusedSettings(env: Environment, file = FALLBACK_FILE): readonly Finding[] {
  if (!isInCompose(env) || !existsSync(file)) return [];
  const words = 'the last start was refused, and the settings accepted before it are in use';
  const remedy = 'Run ./apply, which says why: a mistake in .env, or lost volumes.';
  return [{ check: 'node', tone: 'bad', words, remedy }];
}

async function checkNode(dataDir: string, env: Environment): Promise<readonly Finding[]> {
  const peers = await askPeers(dataDir);
  const facts = await askFacts(dataDir);
  const {
    publicOrigin: origin,
    status: { stunUrls = [] },
  } = facts;
  const steps = [lostChanges(facts.status), undecided(facts.status)];
  // The container of `rockpool up` is not isolated, because it uses the machine's own network.
  const isIsolated =
    env['STARTED_BY'] !== 'rockpool-up' && CONTAINER_FILES.some((path) => existsSync(path));
  const all: Finding[] = [
    ...nodeFindings(facts, Date.now()),
    ...steps.flatMap((step) => (step ? [{ ...step, check: 'node', tone: 'bad' } as const] : [])),
    ...relayFindings(facts, peers),
    ...serviceFindings(facts.status),
    // `rockpool up` keeps the certificate beside the directories of its nodes.
    ...certificateFindings(dirname(resolve(dataDir))),
    ...(await publicFindings({ origin, stunUrls }, { isIsolated })),
    ...adviseExternalCheck({ origin, stunUrls }),
  ];
  // Duplicate findings are removed, because the node and this command both check the mailbox if there is only one.
  return [...new Map(all.map((finding) => [finding.words, finding])).values()];
}

/**
 * Suggests running the check from another network, because a firewall in front of this machine, or a wrong clock that
 * all nodes share, is visible only from outside.
 */
function adviseExternalCheck(service: PublicService): readonly Finding[] {
  if (!service.origin.startsWith('https:')) return [];
  const words =
    'only another computer can tell whether UDP arrives from outside and the time is right';
  const remedy = `Run this in another network: ${commandFor(service)}`;
  return [{ check: 'outside', tone: 'unknown', words, remedy }];
}

function checkHost(typed: string, stun: string | undefined): Promise<readonly Finding[]> {
  const read = readHostName(typed);
  if (!read.ok) throw new UsageError(`--host is ${read.words}`);
  const { host } = read;
  const stunUrls = stun === 'none' ? [] : parseStunUrls(stun ?? usualStunUrl(host));
  if (stunUrls instanceof Problem) throw new UsageError(`--stun ${stunUrls.words}`);
  const service = { origin: `https://${host}`, stunUrls };
  return publicFindings(service, { isIsolated: false });
}
