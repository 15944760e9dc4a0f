// Defines the requests of `rockpool open`.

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
  /** Returns an address that opens one window. `fragment` names the invite, pool or message that the window shows. */
  window: request(
    map({}, { fragment: typedText(URL_CHARACTERS_MAX) }),
    ({ fragment }, { windows, gone }) => windows.invite(fragment, gone),
  ),
  /** Waits until a browser has opened the address that this connection received. Returns false if no browser did so in time. */
  windowOpened: request(noInput, (_, { windows, gone }) => windows.wasOpened(gone)),
  /**
   * Stops the agent, and returns warnings about changes that remain unsent. The command cannot send a signal itself,
   * because in another container the same process id means another process.
   */
  quit: request(noInput, async (_, { sendLastChanges, rockpool }): Promise<string[]> => {
    const staying = await sendLastChanges(rockpool).finally(askSelfToStop);
    return staying.map(warningInWords);
  }),
});
