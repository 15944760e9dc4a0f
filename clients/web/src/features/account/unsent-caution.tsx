// The warning about messages and files that have not been delivered yet.

import { type PoolView, unsentIn } from '@rockpool/client-core';
import { Caution } from '../../ui/caution.tsx';
import { nameInSentence } from '../../ui/device-words.ts';
import { fileName } from '../../ui/file-name.ts';
import { withCommas } from '../../ui/words.ts';
import { t } from './texts.ts';

const FILES_NAMED_MAX = 5;

/** Warns about undelivered messages before a step that takes this device, or all of the person's devices, out of a pool. */
export function UnsentCaution(props: {
  readonly pools: readonly PoolView[];
  readonly without: 'device' | 'person';
}) {
  const { texts, files, hasDeletions } = unsentIn(props.pools, props.without);
  const { without } = props;
  if (texts + files.length === 0 && !hasDeletions) return null;
  const named = files.slice(-FILES_NAMED_MAX).map((file) => nameInSentence(fileName(file)));
  const names = withCommas(files.length > named.length ? [...named, '…'] : named);
  return (
    <Caution>
      {texts > 0 && `${t('unsent', { count: texts, without })} `}
      {files.length > 0 && `${t('unsentFiles', { count: files.length, names, without })} `}
      {hasDeletions && `${t('unsentDeletions')} `}
      {t(texts + files.length > 0 ? 'unsentAdvice' : 'unsentDeletionsAdvice', { without })}
    </Caution>
  );
}
