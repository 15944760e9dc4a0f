// Declares the record kinds with which one person's devices annotate their messages in "My devices". In other pools
// these kinds have no effect.

import { map } from '../../encoding/schema.ts';
import { id, on, v } from './kind.ts';
import { DETAIL } from './meaning.ts';

export const OWN_DEVICES_KINDS = {
  /** [PUSH-19] A command or program has sent the message `of`, so the person's other devices show a notification. */
  notify: { ...DETAIL, body: map({ v, of: id }), isRelation: true },
  /**
   * [OWN-14] Marks the text `of` as clipboard content. A message cannot contain CR LF or begin with a byte order mark,
   * so `crlf` and `bom` say that the original did.
   */
  clipboard: {
    ...DETAIL,
    body: map({ v, of: id, crlf: on, bom: on }),
    isRelation: true,
    isState: true,
  },
} as const;
