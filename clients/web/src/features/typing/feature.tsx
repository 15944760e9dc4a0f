// The feature that shows who is typing in a pool, below its conversation and in the list of pools.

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

/** The line is not an ARIA live region, because that would interrupt a screen reader whenever anybody starts or stops typing. */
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
