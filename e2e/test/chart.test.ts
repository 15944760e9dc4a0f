// What Helm makes of the mailbox in deploy/chart. The nightly journey `kubernetes` runs it.

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { requirePrograms } from '@rockpool/system/testing';
import t from 'tap';
import { parseAllDocuments } from 'yaml';

requirePrograms({ helm: 'kubernetes-helm of conda-forge' });

const CHART = join(import.meta.dirname, '../../deploy/chart');
const VALUES = 'host=pool.example.org,image.repository=rockpool,mailbox.enabled=true';
const SHARED = 'backups.existingClaim=shared';
/** Those of 0.4.0. Kubernetes refuses an upgrade that changes them. */
const CLAIMS = [
  {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'mailbox', labels: { 'rockpool/volume': 'mailbox' } },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '25Gi' } } },
  },
];

function mailboxWith(values: string) {
  const args = ['template', 'rockpool', CHART, `--set=${VALUES},${values}`];
  const documents = parseAllDocuments(
    execFileSync('helm', args, { encoding: 'utf8', stdio: 'pipe' }),
  );
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error) throw error;
  const specOf = (kind: string) =>
    documents
      .map((document) => document.toJS())
      .find((it) => it?.kind === kind && it.metadata.name === 'rockpool-mailbox')?.spec;
  const [spec, budget] = [specOf('StatefulSet'), specOf('PodDisruptionBudget')];
  const { containers, volumes = [] } = spec.template.spec;
  const [{ env, startupProbe, volumeMounts }] = containers;
  const byName = (list: readonly { readonly name: string }[]) =>
    Object.fromEntries(list.map(({ name, ...rest }) => [name, rest]));
  return {
    claims: spec.volumeClaimTemplates,
    evictedAtOnce: isDeepStrictEqual(budget?.selector, spec.selector) && budget.maxUnavailable,
    probe: startupProbe?.httpGet.path,
    hasSecret: 'cluster' in byName(volumes) && 'cluster' in byName(volumeMounts),
    copy: [
      byName(env)['ROCKPOOL_BACKUP_DIR'],
      byName(volumeMounts)['backups'],
      byName(volumes)['backups'],
    ],
  };
}

for (const replicas of [1, 3]) {
  t.test(`the mailbox with replicas: ${replicas}`, async (t) => {
    const rendered = (...values: readonly string[]) =>
      mailboxWith([`mailbox.replicas=${replicas}`, ...values].join());
    const plain = {
      claims: CLAIMS,
      evictedAtOnce: 1,
      probe: replicas > 1 ? '/readyz?copy' : undefined,
      hasSecret: true,
      copy: [undefined, undefined, undefined],
    };
    const copy = [
      { value: '/backups' },
      { mountPath: '/backups' },
      { persistentVolumeClaim: { claimName: 'shared' } },
    ];
    t.strictSame(rendered(), plain);
    t.strictSame(rendered(SHARED), { ...plain, copy }, 'a shared claim gets the copy');
    t.strictSame(rendered(SHARED, 'mailbox.bucketSecret=keys'), plain, 'a bucket is not copied');
    t.strictSame(rendered(SHARED, 'backups.enabled=false'), plain);
  });
}
