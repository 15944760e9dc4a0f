// Three machines on the internet of the NAT laboratory, each behind a firewall that opens only the ports of the manual.
import { inlineOf } from '../deployment/page-commands.ts';
import { INTERNET, type NatLab } from '../nat/nat-lab.ts';

/** Nodes do not check what is under `.test`. */
export const HOST = 'pool.internal';
export const ADDRESSES = ['203.0.113.21', '203.0.113.22', '203.0.113.23'];
export const GATEWAY = '203.0.113.1';

export function namespaceOf(machine: number): string {
  return `machine-${machine + 1}`;
}

export async function addMachines(lab: NatLab): Promise<void> {
  const { spaces } = lab;
  for (const [machine, address] of ADDRESSES.entries()) {
    const name = namespaceOf(machine);
    await spaces.add(name);
    await spaces.cable(name, 'eth0', INTERNET, name);
    await spaces.ip(INTERNET, 'link', 'set', name, 'master', 'bridge0', 'up');
    await spaces.ip(name, 'address', 'add', `${address}/24`, 'dev', 'eth0');
    await spaces.ip(name, 'link', 'set', 'eth0', 'up');
    await spaces.ip(name, 'route', 'add', 'default', 'via', GATEWAY);
    await spaces.run(name, ['nft', '-f', '-'], firewall());
  }
  for (const home of ['a', 'b'] as const) await lab.setHome(home, { nat: 'symmetric' });
}

/** From now on, the home `b` reaches nothing but port 443/tcp and DNS. */
export async function allowOnlyHttps({ spaces }: NatLab): Promise<void> {
  const rules = `table inet strict {
    chain through { type filter hook forward priority filter; policy drop
      ct state established,related accept; tcp dport 443 accept; udp dport 53 accept
    }
  }`;
  await spaces.run('router-b', ['nft', '-f', '-'], rules);
}

/** A machine without power sends nothing, not even a refusal. */
export async function setPlugged({ spaces }: NatLab, machine: number, isPlugged: boolean) {
  const bridge = isPlugged ? ['master', 'bridge0'] : ['nomaster'];
  await spaces.ip(INTERNET, 'link', 'set', namespaceOf(machine), ...bridge);
}

function firewall(): string {
  const rules = (ports: string, from = '') =>
    ports.replaceAll(/(\d+)\/(\w+) ?/g, `${from} $2 dport $1 accept\n`);
  // Not even answers reach the relayed ports, as behind a firewall without state.
  return `table inet firewall {
    chain inward { type filter hook input priority filter; policy drop
      iifname lo accept
      udp dport 49152-53247 udp sport != { 53, 3478, 3479 } drop
      ct state established,related accept
      ${rules(inlineOf('deploy/README.md', 'The open ports'))}
      ${rules(inlineOf('docs/operating/machines.md', 'Also open'), `ip saddr { ${ADDRESSES.join()} }`)}
    }
  }`;
}
