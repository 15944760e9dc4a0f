import type { PeerFinding } from '@rockpool/client-core';
import { bytesInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

/** `12 ms, 0 % lost, 1.2 MB/s now`; unknown figures are omitted. */
export function figuresInWords({ roundTripMs, lost, bytesPerSecond }: PeerFinding): string {
  return [
    roundTripMs === undefined ? [] : t('roundTrip', { ms: Math.round(roundTripMs) }),
    lost === undefined ? [] : t('lost', { percent: Math.round(lost * 100) }),
    bytesPerSecond === undefined ? [] : t('rate', { size: bytesInWords(bytesPerSecond) }),
  ]
    .flat()
    .join(', ');
}
