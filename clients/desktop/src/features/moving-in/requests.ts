// Handles the requests of `rockpool import-chat`. The command, not the agent, reads the export, so the permissions of
// the command's user apply.

import { DEFAULT_RULES } from '@rockpool/client-core/for-commands';
import {
  FILE_BYTES_MAX,
  FILE_NAME_BYTES_MAX,
  MEDIA_TYPE_BYTES_MAX,
  map,
  uint,
} from '@rockpool/protocol';
import { noPool } from '../../agent/choose.ts';
import { anyId, request, requestTable, typedText, unwrap } from '../../agent/request.ts';

export const MOVING_IN = requestTable({
  importRules: request(map({ pool: anyId }), ({ pool }, { rockpool }) => {
    const found = rockpool.view().pools.find(({ id }) => id === pool);
    if (found === undefined) throw noPool(pool);
    const { keptDays, history } = found.rules ?? DEFAULT_RULES;
    return { role: found.role, keptDays, history };
  }),
  /** Offers an imported file. The agent reads the file from the command, slice by slice. */
  offerImported: request(
    map({
      pool: anyId,
      name: typedText(FILE_NAME_BYTES_MAX),
      mediaType: typedText(MEDIA_TYPE_BYTES_MAX),
      size: uint(FILE_BYTES_MAX),
    }),
    async ({ pool, ...file }, { rockpool, caller }) => {
      const read = (offset: number, length: number) => caller.read(offset, length);
      const options = { once: true, isUnpushed: true };
      return unwrap(
        await rockpool.offerFile(pool, { ...file, read, returnsCopies: true }, options),
      );
    },
  ),
});
