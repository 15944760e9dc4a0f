// The feature for selecting several messages, to copy, forward or delete them together.

import { CircleCheck } from 'lucide-react';
import english from '../../../messages/en/message-actions.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import type { Feature, ListProps, MessageProps } from '../../shell/feature.ts';
import { useObservable } from '../../ui/observable.ts';
import { selection } from './selection.ts';
import { SelectBox, SelectionBar } from './selection-bar.tsx';

const t = texts('message-actions', english);

export const selecting: Feature = {
  messageActions: [
    {
      name: 'select',
      Icon: CircleCheck,
      label: () => t('action.select'),
      isAllowed: () => true,
      run: ({ id }) => selection.set({ ids: new Set([id]), lastId: id }),
    },
  ],
  messageParts: [Box],
  listParts: [Bar],
};

function Box(props: MessageProps) {
  const selected = useObservable(selection);
  return selected && <SelectBox {...props} selected={selected} />;
}

function Bar(props: ListProps) {
  const selected = useObservable(selection);
  return selected && <SelectionBar {...props} selected={selected} />;
}
