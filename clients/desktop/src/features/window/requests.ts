// The requests of `rockpool open`.

import { map } from '@rockpool/protocol';
import { askSelfToStop } from '@rockpool/system/stopping';
import { warningInWords } from '../../agent/pool-warnings.ts';
import {
  noInput,
  request,
  requestTable,
  typedText,
  URL_CHARACTERS_MAX,
} from '../../agent/request.ts';

export const WINDOW = requestTable({
  /** Returns an address that opens one window. `fragment` is that of an invite or a place, which the window shows. */
  window: request(
    map({}, { fragment: typedText(URL_CHARACTERS_MAX) }),
    ({ fragment }, { windows, gone }) => windows.invite(fragment, gone),
  ),
  /** Waits until a browser has opened the address that this connection got. Returns false if none did in time. */
  windowOpened: request(noInput, (_, { windows, gone }) => windows.wasOpened(gone)),
  /**
   * Stops the agent. The command cannot send the signal: in another container, the same process id means another process.
   * Returns what stays behind.
   */
  quit: request(noInput, async (_, { sendLastChanges, rockpool }): Promise<string[]> => {
    const staying = await sendLastChanges(rockpool).finally(askSelfToStop);
    return staying.map(warningInWords);
  }),
});
