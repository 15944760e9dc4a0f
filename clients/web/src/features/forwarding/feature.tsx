// The feature that forwards a message to other pools, or to "My devices".

import { Forward } from 'lucide-react';
import english from '../../../messages/en/message-actions.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import type { Feature } from '../../shell/feature.ts';
import { atEnd } from '../../shell/feature.ts';
import { t as ofMessages } from '../../shell/message/texts.ts';
import { whisperedTo } from '../../shell/rights.ts';
import { ForwardDialog } from './forward-dialog.tsx';

const t = texts('message-actions', english);

export const forwarding: Feature = {
  messageLabels: [
    atEnd({
      name: 'forwarded',
      Icon: Forward,
      text: (it) => it.isForwarded && ofMessages('forwarded'),
    }),
  ],
  messageActions: [
    {
      name: 'forward',
      Icon: Forward,
      label: () => t('action.forward'),
      isInBar: true,
      isAllowed: (entry, { ownPool }) =>
        (entry.kind === 'text' || entry.transfer.state === 'complete') &&
        (whisperedTo(entry) === undefined || ownPool === 'other'),
      run: (_entry, { open, poolId, tell }) =>
        open(({ entry, onClose }) => (
          <ForwardDialog
            {...{ poolId, onClose }}
            messages={[entry]}
            onDone={(words) => tell('good', words)}
          />
        )),
    },
  ],
};
