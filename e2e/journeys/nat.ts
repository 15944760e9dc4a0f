// Tests which pairs of home networks can connect, directly or through a third member, how fast, and what the devices report otherwise.
import assert from 'node:assert/strict';
import { journey, report, requires, tags } from '../kit/journey.ts';
import { checkRouterVerdicts } from '../kit/nat/doctor-verdicts.ts';
import { LabPeople, POOL } from '../kit/nat/lab-people.ts';
import { LabServers } from '../kit/nat/lab-servers.ts';
import {
  isAsExpected,
  nameOf,
  PAIRS,
  type Pair,
  pairsNamed,
  type Row,
  rowInWords,
  withThirdMember,
} from '../kit/nat/matrix.ts';
import { NatLab } from '../kit/nat/nat-lab.ts';
import { writeNatMatrix } from '../kit/nat/nat-matrix-doc.ts';
import type { LinkQuality } from '../kit/nat/slow-link.ts';
import { warnsInContainer } from '../kit/nat/stun-in-container.ts';
import { throughMember, withoutServers } from '../kit/nat/third-member.ts';
import { options } from '../kit/options.ts';

type Report = (line: string) => void;

const SLOW: LinkQuality = { delayMs: 25, lossPercent: 0.5 };
const ORDINARY = { nat: 'port-restricted' } as const;

/** A further test, outside the table of router pairs. `run` resolves to one line for the report. */
interface Situation {
  readonly name: string;
  readonly quality?: LinkQuality;
  /** Runs after the third member has come. */
  readonly isLate?: true;
  run(lab: NatLab, servers: LabServers, people: LabPeople): Promise<string>;
}

/** The order matters, because killed nodes stay down. */
const SITUATIONS: readonly Situation[] = [
  { name: 'doctor', run: checkRouterVerdicts },
  { name: 'STUN in a container', run: warnsInContainer },
  { name: 'another network', run: changeNetwork },
  { name: 'a third member', isLate: true, run: throughMember },
  { name: 'a killed node', isLate: true, run: loseStun },
  { name: 'no servers', isLate: true, run: withoutServers },
  { name: 'slow link', quality: SLOW, run: overSlowLink },
];

requires(() => NatLab.missingRequirement());

journey(
  'two homes behind all kinds of routers: a direct connection, one through a member, or a helpful error',
  tags({ tier: 'nightly' }),
  async () => {
    const { write = false, pairs: words } = options;
    const pairs = words === undefined ? PAIRS : pairsNamed(words);
    const situations = SITUATIONS.filter(({ name }) => words === undefined || name.includes(words));
    assert.notEqual(
      pairs.length + situations.length,
      0,
      'no pair or situation has these words in its name',
    );
    const rows: Row[] = [];
    for (const quality of [undefined, SLOW]) {
      const situationsOfThis = situations.filter((situation) => situation.quality === quality);
      const pairsOfThis = quality === undefined ? pairs : [];
      if (situationsOfThis.length + pairsOfThis.length === 0) continue;
      await inLab(quality, async (lab, servers, people) => {
        for (const pair of pairsOfThis)
          rows.push(await tryPair(lab, servers, people, pair, report));
        const run = async ({ run: use }: Situation) => {
          report(`  ok  ${await use(lab, servers, people)}`);
        };
        for (const situation of situationsOfThis) if (!situation.isLate) await run(situation);
        const helped = pairsOfThis.flatMap((pair) => withThirdMember(pair) ?? []);
        if (helped.length > 0) {
          await setUpPair(lab, servers, people, { a: ORDINARY, b: ORDINARY });
          await people.addThirdMember();
          report('  with a third member:');
        }
        for (const pair of helped) rows.push(await tryPair(lab, servers, people, pair, report));
        for (const situation of situationsOfThis) if (situation.isLate) await run(situation);
      });
    }
    assertExpected(rows);
    if (write) report(`  written: ${await writeNatMatrix(rows)}`);
  },
);

function assertExpected(rows: readonly Row[]): void {
  const wrong = rows.filter((row) => !isAsExpected(row)).map((row) => rowInWords(row).join(' | '));
  assert.deepEqual(wrong, []);
}

async function inLab(
  quality: LinkQuality | undefined,
  use: (lab: NatLab, servers: LabServers, people: LabPeople) => Promise<void>,
): Promise<void> {
  const lab = await NatLab.build(quality);
  try {
    const servers = await LabServers.start(lab);
    try {
      await setHomes(lab, servers, PAIRS[0] ?? { a: ORDINARY, b: ORDINARY });
      const people = await LabPeople.arrive(lab, servers);
      await use(lab, servers, people).finally(() => people.leave());
    } finally {
      await servers.end();
    }
  } finally {
    await lab.remove();
  }
}

async function tryPair(
  lab: NatLab,
  servers: LabServers,
  people: LabPeople,
  pair: Pair,
  report: Report,
): Promise<Row> {
  await setUpPair(lab, servers, people, pair);
  const [browser, agent] = await Promise.all([
    people.sees('browser', pair.expected),
    people.sees('agent', pair.expected),
  ]);
  const row = { pair, browser, agent };
  const cells = rowInWords(row).map((cell, at) => cell.padEnd(at < 2 ? 20 : 36));
  report(`  ${isAsExpected(row) ? 'ok  ' : 'NOT '}${cells.join(' ')}`);
  return row;
}

/** Sets up both homes and reloads all pages, so that new connections are made. */
async function setUpPair(
  lab: NatLab,
  servers: LabServers,
  people: LabPeople,
  pair: Pick<Pair, 'a' | 'b'>,
): Promise<void> {
  await setHomes(lab, servers, pair);
  await people.reload();
}

async function setHomes(
  lab: NatLab,
  servers: LabServers,
  { a, b }: Pick<Pair, 'a' | 'b'>,
): Promise<void> {
  await lab.setHome('a', a);
  if (b === 'same LAN') await lab.moveToOther('b', a);
  else await lab.setHome('b', b);
  for (const client of ['a', 'b'] as const) await servers.cutConnections(client);
}

/** A laptop moves to another network. Messages arrive without a reload. */
async function changeNetwork(lab: NatLab, servers: LabServers, people: LabPeople): Promise<string> {
  await setUpPair(lab, servers, people, { a: ORDINARY, b: ORDINARY });
  assert.equal((await people.sees('browser', ['direct'])).outcome, 'direct');
  await people.ada.say('before the move');
  await people.ben.reads('before the move');
  await lab.moveToOther('a', ORDINARY);
  const startedMs = performance.now();
  await people.ada.say('after the move');
  await people.ben.reads('after the move');
  return (
    `A client moves from a ${nameOf(ORDINARY)} home to the other one's LAN: ` +
    `its next message arrives after ${secondsSince(startedMs)} s.`
  );
}

/** One of three nodes is killed, with its STUN server. */
async function loseStun(lab: NatLab, servers: LabServers, people: LabPeople): Promise<string> {
  await servers.killNode(1);
  await setUpPair(lab, servers, people, { a: ORDINARY, b: ORDINARY });
  const [browser, agent] = await Promise.all([
    people.sees('browser', ['direct']),
    people.sees('agent', ['direct']),
  ]);
  assert.deepEqual([browser.outcome, agent.outcome], ['direct', 'direct']);
  const times = `${browser.seconds.toFixed(1)} s and ${agent.seconds.toFixed(1)} s`;
  return `One node is killed, and its STUN server with it: the others are enough, and devices connect after ${times}.`;
}

async function overSlowLink(lab: NatLab, servers: LabServers, people: LabPeople): Promise<string> {
  await setUpPair(lab, servers, people, { a: ORDINARY, b: ORDINARY });
  const [browser, agent] = await Promise.all([
    people.sees('browser', ['direct']),
    people.sees('agent', ['direct']),
  ]);
  assert.deepEqual([browser.outcome, agent.outcome], ['direct', 'direct']);
  await people.agent.sendMessage('over the hills', POOL);
  await people.ada.reads('over the hills');
  const times = `${browser.seconds.toFixed(1)} s and ${agent.seconds.toFixed(1)} s`;
  return (
    `With ${SLOW.delayMs} ms and ${SLOW.lossPercent} % loss in each direction at each router, two ` +
    `${ORDINARY.nat} homes connect after ${times}.`
  );
}

function secondsSince(startedMs: number): string {
  return ((performance.now() - startedMs) / 1000).toFixed(1);
}
