// Puts the measured figures of a connection to a peer into words.

import type { PeerFinding } from '@rockpool/client-core';
import english from '../../../messages/en/doctor.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { bytesInWords, withCommas } from '../../ui/words.ts';

const t = texts('doctor', english);

/** Returns a text such as `12 ms, 0 % lost, 1.2 MB/s now`. Unknown figures are omitted. */
export function figuresInWords({ roundTripMs, lost, bytesPerSecond }: PeerFinding): string {
  const figures = [
    roundTripMs === undefined ? [] : t('roundTrip', { ms: Math.round(roundTripMs) }),
    lost === undefined ? [] : t('lost', { percent: Math.round(lost * 100) }),
    bytesPerSecond === undefined ? [] : t('rate', { size: bytesInWords(bytesPerSecond) }),
  ];
  return withCommas(figures.flat());
}
