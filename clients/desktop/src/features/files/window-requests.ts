// Saves a file for a window, straight from the agent's store.

import type { OnProgress, SaveRequests } from '@rockpool/client-core/window';
import { map } from '@rockpool/protocol';
import { downloadsDirectory } from '@rockpool/system/downloads';
import { asCommand } from '../../agent/as-command.ts';
import { keepChosen } from '../../agent/chosen-paths.ts';
import { anyId, request } from '../../agent/request.ts';
import { pageFunction, windowRequests } from '../../agent/window-requests.ts';
import { FILES } from './requests.ts';
import { saveReceived } from './save-received.ts';

export const SAVING = windowRequests<SaveRequests>({
  save: request(
    map({ poolId: anyId, entryId: anyId, onProgress: pageFunction<OnProgress>() }),
    (input, context) =>
      asCommand(context, input.onProgress, async ({ agent, signal, onProgress }) => {
        const file = await agent.request(
          FILES.file,
          { pool: input.poolId, message: input.entryId },
          { onProgress: ({ bytes, size }) => onProgress(bytes, size) },
        );
        const directory = await downloadsDirectory(process.env);
        const onBytes = (bytes: number) => onProgress(bytes, file.size);
        const { path } = await saveReceived(agent, file, { directory, signal, onBytes });
        return keepChosen(context.caller, path);
      }),
  ),
});
