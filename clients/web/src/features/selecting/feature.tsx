// Selecting several messages, to copy, forward or delete them together.

import { CircleCheck } from 'lucide-react';
import english from '../../../messages/en/message-actions.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { loadedSoon } from '../../platform/loaded-on-use.ts';
import type { Feature, ListProps, MessageProps } from '../../shell/feature.ts';
import { useHeld } from '../../ui/held.ts';
import { runOnUse } from '../../ui/on-use.tsx';
import { selection } from './selection.ts';

const t = texts('message-actions', english);

const code = loadedSoon(() => import('./selection-bar.tsx'));

export const selecting: Feature = {
  messageActions: [
    {
      name: 'select',
      Icon: CircleCheck,
      label: () => t('action.select'),
      isAllowed: () => true,
      run: ({ id }) => runOnUse(code, () => selection.set({ ids: new Set([id]), lastId: id })),
    },
  ],
  messageParts: [Box],
  listParts: [Bar],
};

function Box(props: MessageProps) {
  const selected = useHeld(selection);
  return selected && code.loaded && <code.loaded.SelectBox {...props} selected={selected} />;
}

function Bar(props: ListProps) {
  const selected = useHeld(selection);
  return selected && code.loaded && <code.loaded.SelectionBar {...props} selected={selected} />;
}
