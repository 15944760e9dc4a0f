// Says who is writing to a pool now: below its conversation, and in the list of pools.

import type { PoolView } from '@rockpool/client-core';
import type { Feature, PoolProps } from '../../shell/feature.ts';
import { shownName } from '../../ui/distinct-name.ts';
import { listInWords } from '../../ui/words.ts';
import { t } from './texts.ts';
import { TypingSwitch } from './typing-switch.tsx';
import './typing.css';

const NAMED_MAX = 2;

export const typing: Feature = {
  railLines: [typingInWords],
  listParts: [TypingLine],
  advancedSettings: [TypingSwitch],
};

/** It is no live region, because it would interrupt a screen reader at each pause of each writer. */
function TypingLine({ pool }: PoolProps) {
  const words = typingInWords(pool);
  return <div className="typing">{words && <p className="soft small">{words}</p>}</div>;
}

function typingInWords({ typing, members }: PoolView): string | undefined {
  if (typing === undefined) return undefined;
  const names = members.flatMap((member) =>
    typing.includes(member.userId) ? shownName(member) : [],
  );
  const count = names.length;
  return count > NAMED_MAX ? t('many', { count }) : t('some', { count, names: listInWords(names) });
}
