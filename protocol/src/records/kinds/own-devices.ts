// What the devices of one person say about their messages in "My devices". Elsewhere these kinds have no effect.

import { map } from '../../encoding/schema.ts';
import { id, on, v } from './kind.ts';
import { DETAIL } from './meaning.ts';

export const OWN_DEVICES_KINDS = {
  /** [PUSH-19] A command or program has sent `of`, so the other devices notify their person. */
  notify: { ...DETAIL, body: map({ v, of: id }), isRelation: true },
  /** [OWN-14] The text `of` is the clipboard. No text can hold CR LF or begin with a byte order mark, so `crlf` and `bom` say that it did. */
  clipboard: {
    ...DETAIL,
    body: map({ v, of: id, crlf: on, bom: on }),
    isRelation: true,
    isState: true,
  },
} as const;
