import type { Id } from '@rockpool/client-core';
import { useState } from 'react';
import { keepIfPossible, pageStorage } from '../../platform/adapters/borrowed-computer.ts';
import { useView } from '../../platform/services.ts';

/** The state of a form that outlasts its dialog and the page, until it is cleared. `Drafts` erases it with the pool's others. */
export function useFormDraft<Form extends object>(poolId: Id, name: string, empty: Form) {
  const key = `rockpool-form-draft/${useView().me?.userId}/${poolId}/${name}`;
  const [form, setForm] = useState<Form>(() => ({
    ...empty,
    ...JSON.parse(pageStorage().getItem(key) ?? '{}'),
  }));
  return {
    form,
    change(part: Partial<Form>): void {
      keepIfPossible(key, JSON.stringify({ ...form, ...part }));
      setForm({ ...form, ...part });
    },
    clear: () => pageStorage().removeItem(key),
  };
}
