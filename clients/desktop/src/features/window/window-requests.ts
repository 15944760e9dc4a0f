// Lets the person at a window choose files or a directory.

import type { ChoiceRequests } from '@rockpool/client-core/window';
import { map, oneOf } from '@rockpool/protocol';
import { choosePaths, NoChooser } from '@rockpool/system/chooser';
import { keepChosen } from '../../agent/chosen-paths.ts';
import { NAME_CHARACTERS_MAX, request, typedText } from '../../agent/request.ts';
import { windowRequests } from '../../agent/window-requests.ts';
import { AgentError } from '../../platform/agent-errors.ts';

export const CHOICES = windowRequests<ChoiceRequests>({
  choose: request(
    map({ kind: oneOf('files', 'directory'), title: typedText(NAME_CHARACTERS_MAX) }),
    async (question, { caller, gone }) => {
      const paths = await choosePaths(question, { env: process.env, signal: gone }).catch(
        (cause) => {
          throw cause instanceof NoChooser ? new AgentError('WINDOW_NO_CHOOSER') : cause;
        },
      );
      return paths.map((path) => keepChosen(caller, path));
    },
  ),
});
