// Installs the Helm chart with the commands of docs/operating/kubernetes.md, and changes the cluster while two people use it.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { isServing, Kubernetes, MAILBOXES, NODES, PAGE } from '../kit/deployment/kubernetes.ts';
import { blockOf, inlineOf } from '../kit/deployment/page-commands.ts';
import { type ClusterTest, journey, report, requires, runOnServers, tags } from '../kit/journey.ts';
import { recordTraffic } from '../kit/mailbox/mailbox-traffic.ts';
import type { Person } from '../kit/person.ts';
import { canary } from '../kit/privacy/canary.ts';
import { devicesReached, hideAddress } from '../kit/privacy/hidden-address.ts';
import { becomes } from '../kit/waiting.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const COMMAND = join(ROOT, 'bin', 'rockpool.cjs');
const VISITOR = join(ROOT, 'e2e', 'kit', 'deployment', 'kubernetes-visitor-main.ts');
const [VALUES, UPGRADE, GROW] = ['**Save your values**', '**To apply**', '**To grow,**'];
const [COPY_POOLS, RESTORE_POOLS] = ['**Add the pool backups**', '**If the mailboxes have lost'];
const POLL_EVERY_MS = 1_000;

type Test = ClusterTest<Kubernetes>;
type People = readonly [Person, Person];

requires(() => Kubernetes.missingRequirement());

journey(
  'the Helm chart on real pods: lost pods and volumes, upgrade, growth, recover, restore',
  tags({ tier: 'nightly' }),
  async () => {
    report('  making the image and starting Kubernetes takes minutes');
    await runOnServers(await Kubernetes.start(), operate);
  },
);

async function operate(test: Test): Promise<void> {
  const people = [await test.person('ada'), await test.person('ben')] as const;
  await install(test, people);
  await test.step('people who hide their addresses meet in the relay', async () => {
    for (const person of people) await hideAddress(person);
    for (const person of people) await person.reload();
    await devicesReached(people[0], 'relayed').waitFor({ state: 'attached' });
    for (const person of people) await hideAddress(person, false);
  });
  const historyIsBack = await leaveHistory(test, people[0]);
  await loseMailbox(test);
  await losePods(test, people);
  await upgrade(test, people);
  await resize(test, people);
  await loseMajority(test, people);
  await test.step('an emptied browser gets the history that only the copy had', historyIsBack);
  await restoreFromClaim(test);
  await test.step('it also gets the history from that claim', historyIsBack);
  await test.step('nothing is left after the removal', async () => {
    await test.cluster.paste('**To remove everything,**');
    const kinds = 'all,pvc,secret,configmap,ingress,pdb';
    const own = '--selector=app.kubernetes.io/instance=rockpool';
    await becomes(() => test.cluster.run('kubectl', 'get', kinds, own, '--output=name'), '');
  });
}

async function install(test: Test, people: People): Promise<void> {
  const { cluster } = test;
  const [ada, ben] = people;
  await cluster.prepare();
  await cluster.setValues(VALUES);
  const wrong = `--set image.tag=missing,image.pullPolicy=Never --wait --timeout 15s`;
  const failToInstall = () =>
    assert.rejects(
      cluster.shell(`helm install rockpool ${cluster.chart} --values rockpool.yaml ${wrong}`),
    );
  await test.step('after an install with a wrong image, an upgrade makes the cluster', async () => {
    await failToInstall();
    await cluster.shell(`kubectl create secret tls relay --cert tls.crt --key tls.key
      kubectl create secret generic settings --from-literal ROCKPOOL_LOG_FORMAT=text`);
    const secrets = '--set relay.tlsSecret=relay,settingsSecret=settings';
    await cluster.paste(UPGRADE, { '--wait': `${secrets} --wait` });
    await cluster.hasVoters(3);
  });
  await test.step('Secrets give the nodes a setting, and the relay a certificate', async () => {
    assert.match(await cluster.rockpool(0, 'config'), /ROCKPOOL_LOG_FORMAT\W+text/);
    await cluster.shell(
      'openssl s_client -connect stun.example.org:5349 -CAfile tls.crt -verify_return_error </dev/null',
    );
    await cluster.paste('**To remove everything,**');
  });
  const link = await test.step('a second install also mends a failed one', async () => {
    await failToInstall();
    await cluster.shell('helm uninstall rockpool --wait');
    const shown = await cluster.paste('**Install** into');
    return /https:\S+#admin=\S+/.exec(shown)?.[0] ?? assert.fail(shown);
  });
  await test.step('two people sign up through the Ingress', async () => {
    await ada.createAccount(link);
    await ada.createPool('Pods');
    await ben.joinAsNewcomer(await ada.invite());
    await accountsWork(people);
  });
  await test.step('each node has a host and a zone of its own, and knows them', async () => {
    const pods = await cluster.pods();
    assert.equal(new Set(pods.map(({ spec }) => spec.nodeName)).size, 3);
    const config = await cluster.rockpool(0, 'config');
    const host = pods[0]!.spec.nodeName;
    assert.match(config, new RegExp(`ROCKPOOL_MACHINE\\W+${host}`));
    assert.match(config, new RegExp(`ROCKPOOL_ZONE\\W+${host.replace('host', 'zone')}`));
  });
  await test.step('STUN and the rate limits see the addresses of visitors', async () => {
    await cluster.run(process.execPath, VISITOR);
  });
  await test.step('the other values render, and pods meet the standard "restricted"', () =>
    checkOtherValues(cluster));
}

async function checkOtherValues(cluster: Kubernetes): Promise<void> {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const about = await cluster.run('helm', 'show', 'chart', cluster.chart);
  assert.deepEqual(about.match(/(?<=^(appV|v)ersion: ).+/gm), [version, version]);
  const template = `helm template other ${cluster.chart} --values rockpool.yaml`;
  const rules = await cluster.shell(`${template} --set monitoring.enabled=true`);
  const alerts = readFileSync(join(ROOT, 'deploy', 'monitoring', 'alerts.yml'), 'utf8');
  assert.deepEqual(rules.match(/alert: \w+/g), alerts.match(/alert: \w+/g));
  await assert.rejects(cluster.shell(`${template} --set replica=5`), /replica/);
  await assert.rejects(cluster.shell(`${template} --set paused=rockpool-0`), /other-rockpool-0/);
  await assert.rejects(cluster.shell(`${template} --set stun.host=example.org:3478`), /stun.host/);
  await cluster.shell(`set -o pipefail
    kubectl create namespace restricted
    kubectl label namespace restricted pod-security.kubernetes.io/warn=restricted
    ${template} --set stun.mode=loadBalancer,relay.enabled=false,monitoring.board=true \\
      --set existingSecret=own,backups.existingClaim=shared,oneNodePerHost=true,formerHosts={old.example.org} |
      kubectl create --namespace restricted --dry-run=server --warnings-as-errors --filename -`);
  const fromTwoToOne = `kubectl create configmap other-rockpool --namespace restricted \\
      --from-literal size=2 --from-literal passkeyHost=pool.example.org
    ${template} --namespace restricted --dry-run=server --set replicas=1`;
  await assert.rejects(cluster.shell(fromTwoToOne), /cannot shrink to one/);
}

/** Resolves to a check that the messages come back, which no device can give. */
async function leaveHistory(test: Test, host: Person): Promise<() => Promise<void>> {
  const dan = await test.person('dan');
  const traffic = await recordTraffic([dan]);
  const texts = [canary('words'), canary('words')];
  const link = await host.invite();
  await test.step('somebody writes alone in a pool, and two copies fetch that', async () => {
    await dan.joinAsNewcomer(link);
    await dan.createPool('Diary');
    for (const text of texts) {
      await dan.say(text);
      await traffic.isQuiet(dan);
      await test.cluster.paste(COPY_POOLS);
    }
    await dan.open('about:blank');
  });
  return async () => {
    await dan.signInEmpty(new URL(link).origin);
    await dan.page.locator('.pool-rail-item', { hasText: 'Diary' }).click();
    for (const text of texts) await dan.reads(text);
    await dan.open('about:blank');
  };
}

async function loseMailbox(test: Test): Promise<void> {
  const { cluster } = test;
  const active = async () =>
    /^the mailbox at ([\d.]+):7410 answers/m.exec(await cluster.rockpool(0, 'status'))?.[1];
  await test.step('a standby takes over from a mailbox that falls silent', async () => {
    const before = (await active()) ?? assert.fail('no mailbox is active');
    const signal = (name: string) =>
      cluster.shell(`kill -${name} $(pgrep --full -- '--peer-address=${before}:')`);
    await signal('STOP');
    await becomes(async () => ((await active()) ?? before) === before, false);
    assert.match(await cluster.rockpool(0, 'status'), new RegExp(`${before}:7410 does not answer`));
    await signal('CONT');
  });
}

async function losePods(test: Test, people: People): Promise<void> {
  const { cluster } = test;
  await test.step('the budget lets one pod go and not a second, and it comes back', async () => {
    const evict = (pod: number) =>
      cluster.shell(`echo '{ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": "rockpool-${pod}" } }' |
        kubectl create --raw /api/v1/namespaces/default/pods/rockpool-${pod}/eviction --filename -`);
    await evict(0);
    await assert.rejects(evict(1), /disruption budget/);
    await accountsWork(people);
    await cluster.hasReady(3);
  });
  await test.step('a pod whose volume is deleted joins again', async () => {
    await cluster.paste('## One volume is lost');
    await cluster.hasReady(3);
    await cluster.hasVoters(3);
    await accountsWork(people);
  });
  await test.step('all pods restart at once', async () => {
    await cluster.run('kubectl', 'delete', 'pods', NODES);
    await cluster.hasReady(3);
    await accountsWork(people);
  });
}

async function upgrade(test: Test, people: People): Promise<void> {
  const { cluster } = test;
  await cluster.hasReady(3, MAILBOXES);
  const mailboxesBefore = await uids(cluster, MAILBOXES);
  await test.step('an upgrade goes from node to node, while people make changes', async () => {
    const secret = () => cluster.run('kubectl', 'get', 'secret/rockpool', '-o=jsonpath={.data}');
    const [secretBefore, before] = [await secret(), await uids(cluster)];
    await cluster.setValues(VALUES, { 'rockpool }': 'rockpool, tag: next }' });
    let isRolling = true;
    const change = async () => {
      while (isRolling) {
        await people[0].invite();
        const ready = (await cluster.pods()).filter(isServing);
        assert.ok(ready.length >= 2, 'two nodes were away at once');
      }
    };
    const watchMailboxes = async () => {
      for (; isRolling; await setTimeout(POLL_EVERY_MS)) {
        const ready = (await cluster.pods(MAILBOXES)).filter(isServing);
        assert.ok(ready.length >= 2, 'two mailboxes were away at once');
      }
    };
    const rolled = cluster.paste(UPGRADE).finally(() => {
      isRolling = false;
    });
    await Promise.all([rolled, change(), watchMailboxes()]);
    assert.equal(new Set([...before, ...(await uids(cluster))]).size, 6);
    assert.equal(await secret(), secretBefore);
    assert.equal(await cluster.run('kubectl', 'get', 'jobs', '--output=name'), '');
    await accountsWork(people);
  });
  await test.step('the mailboxes have restarted too, and get whole copies', async () => {
    assert.equal(new Set([...mailboxesBefore, ...(await uids(cluster, MAILBOXES))]).size, 6);
    await hasWholeCopies(cluster);
  });
  await test.step('the Ingress leads to the mailbox, which has its key from the nodes', async () => {
    const curl =
      'curl -s -o /dev/null -w "%{http_code} " --cacert tls.crt https://pool.example.org';
    await becomes(() => cluster.shell(`${curl}/mailbox; ${curl}/mailbox-key`), '200 200');
  });
  await test.step('a wrong setting stops one node, and the next upgrade brings it back', async () => {
    await cluster.paste(UPGRADE, { '--wait': '--set settings.ROCKPOOL_LOG_LEVEL=loud' });
    await cluster.shell('until kubectl logs rockpool-2 | grep LOG_LEVEL; do sleep 2; done');
    await accountsWork(people);
    await cluster.paste(UPGRADE);
    await cluster.hasReady(3);
  });
  await test.step('an upgrade that would end all passkeys is refused', async () => {
    const mistyped = { '--wait': '--set host=pol.example.org' };
    await assert.rejects(cluster.paste(UPGRADE, mistyped), /Passkeys are bound to pool\./);
  });
}

async function resize(test: Test, people: People): Promise<void> {
  const { cluster } = test;
  await test.step('the cluster grows to five, and no node restarts for it', async () => {
    const before = await uids(cluster);
    await cluster.setValues(GROW);
    await cluster.paste(UPGRADE);
    await cluster.hasVoters(5);
    assert.deepEqual((await uids(cluster)).slice(0, 3), before);
    await accountsWork(people);
  });
  await test.step('it shrinks to three, but only one node at a time', async () => {
    await assert.rejects(cluster.paste(UPGRADE, { '--wait': '--set replicas=3' }), /one at a time/);
    for (const size of [4, 3]) {
      await cluster.setValues(GROW, { 5: `${size}` });
      await cluster.paste(UPGRADE);
      await cluster.paste('**To shrink,**', { 'rockpool-4': `rockpool-${size}` });
    }
    await cluster.hasVoters(3);
    await accountsWork(people);
  });
}

async function loseMajority(test: Test, people: People): Promise<void> {
  const { cluster } = test;
  const comesBack = async () => {
    await cluster.hasReady(3);
    await cluster.hasVoters(3);
    await cluster.rockpool(1, 'grace', '--end');
    await accountsWork(people);
  };
  await test.step('a further copy fetches no object twice, drops erased ones, and is verified', async () => {
    await cluster.paste('**Keep a copy elsewhere:**');
    // tar gives each file that it writes the time of the original.
    await cluster.shell(`find pool-backups/v1 -type f -exec touch --date=2000-01-01 {} +
      touch pool-backups/v1/erased`);
    await cluster.paste(COPY_POOLS);
    await cluster.shell(`cd pool-backups
      find v1 -type f | sort | diff - <(sort stored)
      find v1 -type f -mtime +1 | sort | diff - <(grep -xFf stored copied | sort)`);
    const verified = await cluster.run(process.execPath, COMMAND, 'verify', 'rockpool.backup');
    assert.match(verified, /pool-backups has [1-9]\d* objects/);
  });
  await test.step('two volumes are lost, and people still meet through the last node', async () => {
    await cluster.shell(`kubectl delete pvc data-rockpool-1 data-rockpool-2 --wait=false
      kubectl delete pod rockpool-1 rockpool-2
      until kubectl logs rockpool-2 | grep recover; do sleep 2; done`);
    await talk(people);
  });
  await test.step('that node is recovered, and the others join it', async () => {
    await cluster.paste('## Most volumes are lost');
    await cluster.paste('Once the recovery has succeeded');
    await comesBack();
  });
  await test.step('a rollback to the install does not repeat its permission', async () => {
    await cluster.shell(`helm rollback rockpool 1
      kubectl wait --for=condition=complete job/rockpool-form --timeout=240s`);
    assert.match(await cluster.run('kubectl', 'logs', 'job/rockpool-form'), /^Nothing is done/);
  });
  await test.step('with all data gone, a plain install makes no new cluster', async () => {
    await cluster.paste('**Delete the old cluster.**');
    await cluster.shell(`helm install rockpool ${cluster.chart} --values rockpool.yaml
      until kubectl logs rockpool-0 | grep 'all are empty'; do sleep 2; done`);
    assert.equal(await cluster.run('kubectl', 'get', 'jobs', '--output=name'), '');
    assert.deepEqual((await cluster.pods()).filter(isServing), []);
    await cluster.paste('**Delete the old cluster.**');
  });
  await test.step('the backup is restored', async () => {
    await cluster.shell(`kubectl delete pvc ${MAILBOXES}`);
    await cluster.paste('**Install again,**');
    await cluster.paste(RESTORE_POOLS);
    await cluster.paste('**Restore the cluster');
    await comesBack();
    await (await test.person('cam')).joinAsNewcomer(await people[0].invite());
    await hasWholeCopies(cluster);
  });
}

async function restoreFromClaim(test: Test): Promise<void> {
  const { cluster } = test;
  const install = async () => {
    await cluster.paste('**Install again,**', { false: 'false,backups.existingClaim=shared' });
  };
  const mailbox = 'kubectl exec rockpool-mailbox-0 --';
  await test.step('mailboxes copy the backups of pools into a shared claim', async () => {
    await cluster.shell(`helm uninstall rockpool --wait
      echo '{ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "shared" },
        "spec": { "accessModes": ["ReadWriteMany"], "resources": { "requests": { "storage": "30Gi" } } } }' |
        kubectl create --filename -`);
    await install();
    await cluster.hasReady(3);
    await hasWholeCopies(cluster);
    await cluster.rockpool(0, 'backup', '/backups/now');
    await cluster.shell(`until ${mailbox} rockpool verify /backups/pool-backups; do sleep 2; done`);
  });
  await test.step('all other volumes are lost, and restored from that claim', async () => {
    await cluster.paste('**Delete the old cluster.**');
    await cluster.shell(`kubectl delete pvc ${MAILBOXES}`);
    await install();
    const [, fromFolder = ''] = blockOf(PAGE, RESTORE_POOLS).split('\n');
    await cluster.paste(RESTORE_POOLS, { [fromFolder]: inlineOf(PAGE, 'second line with') });
    await cluster.paste('**Restore the cluster', {
      'kubectl cp rockpool.backup rockpool-0:/data/rockpool.backup': '',
      '/data/rockpool.backup': '/backups/now',
    });
    await cluster.hasReady(3);
    await cluster.rockpool(1, 'grace', '--end');
    await hasWholeCopies(cluster);
  });
}

async function hasWholeCopies(cluster: Kubernetes): Promise<void> {
  await cluster.hasReady(3, MAILBOXES);
  const status = () => cluster.rockpool(0, 'status');
  await becomes(async () => (await status()).match(/answers, and has a whole copy/g)?.length, 2);
}

/** Both devices prove themselves to a node anew, and the cluster takes a change. */
async function accountsWork(people: People): Promise<void> {
  await talk(people);
  await people[0].invite();
}

async function talk(people: People): Promise<void> {
  await Promise.all(people.map((person) => person.reload()));
  await Promise.all(people.map((person) => person.isConnectedTo(1)));
  const text = canary('words');
  await people[0].say(text);
  await people[1].reads(text);
}

async function uids(cluster: Kubernetes, selector = NODES): Promise<readonly string[]> {
  return (await cluster.pods(selector)).map(({ metadata }) => metadata.uid);
}
