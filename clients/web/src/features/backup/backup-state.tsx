// The line that says if a pool's backup has failed, waits for a key or is uploading.

import type { PoolProps } from '../../shell/feature.ts';
import { OperatorContact } from '../../ui/operator.tsx';
import { needsOperator, t } from './texts.ts';

export function BackupState({ pool }: PoolProps) {
  const { error, waitsForKey, isSaving } = pool.backup ?? {};
  const state = error ?? (waitsForKey ? 'waitsForKey' : isSaving && 'saving');
  return (
    state && (
      <p className="small">
        {t(`state.${state}`)}
        {needsOperator(state) && <OperatorContact />}
      </p>
    )
  );
}
