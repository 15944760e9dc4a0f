// Finds programs that receive on this network, and lets others find this one (DNS-SD over mDNS, RFC 6763 and 6762).

import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { Bonjour, type Service } from 'bonjour-service';
import { NAME_CHARACTERS_MAX } from './greeting.ts';

const TYPE = 'rockpool';
const FOUND_MAX = 200;
/** Wireless networks lose multicast, so the question is asked several times. */
const QUESTIONS = 3;
const ANSWER_WAIT_MS = 500;
/** A string of a TXT record has at most 255 bytes. */
const NAME_CHARACTERS_SHOWN = 60;

export interface Found {
  /** As it claims. */
  readonly name: string;
  readonly address: string;
  readonly port: number;
  /** Whether it takes anything from strangers. */
  readonly isOpen: boolean;
}

/** The returned function withdraws it. Without a network, nobody finds it, which is no error. */
export function advertise({ name, port, isOpen }: Omit<Found, 'address'>): () => Promise<void> {
  const bonjour = new Bonjour({}, () => {});
  // Random, so that it never collides with the machine's own name or that of another program.
  const id = `rockpool-${randomBytes(6).toString('hex')}`;
  const txt = {
    name: [...name].slice(0, NAME_CHARACTERS_SHOWN).join(''),
    open: isOpen ? '1' : '0',
  };
  bonjour.publish({ name: id, host: `${id}.local`, type: TYPE, port, txt, probe: false });
  return () => new Promise((resolve) => bonjour.unpublishAll(() => bonjour.destroy(resolve)));
}

export async function findNearby(signal: AbortSignal): Promise<readonly Found[]> {
  const bonjour = new Bonjour({}, () => {});
  const found: Found[] = [];
  const browser = bonjour.find({ type: TYPE }, ({ txt, port, referer }: Service) => {
    // [NEAR-4] Not the addresses that the answer names, which could be anybody's.
    const address = referer?.address ?? '';
    const name = typeof txt?.name === 'string' ? txt.name.slice(0, NAME_CHARACTERS_MAX) : '';
    if (isIP(address) !== 0 && name !== '' && port > 0 && found.length < FOUND_MAX)
      found.push({ name, address, port, isOpen: txt.open === '1' });
  });
  try {
    for (let asked = 1; asked <= QUESTIONS; asked++) {
      await setTimeout(ANSWER_WAIT_MS, undefined, { signal });
      if (asked < QUESTIONS) browser.update();
    }
  } finally {
    bonjour.destroy();
  }
  return found.sort((a, b) => a.name.localeCompare(b.name) || Number(b.isOpen) - Number(a.isOpen));
}
