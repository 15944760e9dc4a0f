// Writes docs/operating/nat-matrix.md from the results of the journey.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { nameOf, type Row } from './matrix.ts';
import { NAT_KINDS } from './router-rules.ts';

const PATH = join(import.meta.dirname, '..', '..', '..', 'docs', 'operating', 'nat-matrix.md');

const page = (table: string, more: string) => `# Which networks connect

The table shows how two devices connect, by the kind of NAT in their routers (RFC 3489). *None* is a device with a
public address. *Member* means that they connect through a third device in the pool, which both can reach.

${table}

If UDP is blocked or [no third device](../using/reaching.md) is online, devices report it after about 20 seconds. A
[relay](relay-and-stun.md) connects them.

## Other situations

${more}

Written by \`npm run e2e -- nat --write\`, which tries each pair with Chromium and the agent.
`;

export async function writeNatMatrix(rows: readonly Row[]): Promise<string> {
  const others = rows.filter((row) => !isOfTwoKinds(row));
  const list = others.map(inOneLine).join('\n');
  await writeFile(PATH, page(tableOf(rows.filter(isOfTwoKinds)), list));
  return PATH;
}

/** Each pair appears once, below the diagonal, with its last row. */
function tableOf(rows: readonly Row[]): string {
  const seen = new Map(rows.map((row) => [pairName(row), outcomeOf(row)]));
  const lines = NAT_KINDS.map((b, at) => {
    const cells = NAT_KINDS.map((a, column) => (column > at ? '' : (seen.get(`${a}, ${b}`) ?? '')));
    return [b, ...cells];
  });
  const head = [['', ...NAT_KINDS], ['', ...NAT_KINDS].map(() => '---')];
  return [...head, ...lines].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function isOfTwoKinds({ pair: { a, b } }: Row): boolean {
  return b !== 'same LAN' && a.ipv6 !== true && b.ipv6 !== true;
}

function inOneLine(row: Row): string {
  return `- ${pairName(row)}: ${outcomeOf(row)}`;
}

function pairName({ pair }: Row): string {
  return `${nameOf(pair.a)}, ${nameOf(pair.b)}`;
}

function outcomeOf({ browser, agent }: Row): string {
  const seen = [browser, agent].map(({ outcome }) =>
    outcome === 'direct' || outcome === 'member' ? outcome : 'no',
  );
  return [...new Set(seen)].join(', ');
}
