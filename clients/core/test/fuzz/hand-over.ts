// What two pages nearby pass to each other, and the content that one of them seals.

import { encodeCbor, PAIRING_BODY_BYTES_MAX, utf8 } from '@rockpool/protocol';
import type { FuzzTarget } from '@rockpool/protocol/fuzz';
import { decodeHandedContent, decodeHandOverStep, handedHash } from '@rockpool/protocol/live';

export const target: FuzzTarget = {
  samples: [
    { step: 'commit', commit: new Uint8Array(32) },
    { step: 'key', key: new Uint8Array(65) },
    { step: 'sealed', sealed: new Uint8Array(20) },
    { salt: new Uint8Array(32), kind: 'text', value: utf8('High tide') },
  ].map((it) => encodeCbor(it)),
  isCbor: true,
  bytesMax: PAIRING_BODY_BYTES_MAX,
  shortRuns: 300,
  accepts(input) {
    const content = decodeHandedContent(input);
    if (content.ok) handedHash(content.value);
    return decodeHandOverStep(input).ok || content.ok;
  },
};
