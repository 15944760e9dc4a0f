// Stores the unsent content of a form.

import type { Id } from '@rockpool/client-core';
import { useState } from 'react';
import { pageStorage, storeIfPossible } from '../../platform/adapters/borrowed-computer.ts';
import { useView } from '../../platform/services.ts';

/**
 * Keeps a form's state across closing its dialog and reloading, until `clear` is called. `Drafts` erases the state
 * together with the pool's other drafts.
 */
export function useFormDraft<Form extends object>(poolId: Id, name: string, empty: Form) {
  const key = `rockpool-form-draft/${useView().me?.userId}/${poolId}/${name}`;
  const [form, setForm] = useState<Form>(() => ({
    ...empty,
    ...JSON.parse(pageStorage().getItem(key) ?? '{}'),
  }));
  return {
    form,
    change(part: Partial<Form>): void {
      storeIfPossible(key, JSON.stringify({ ...form, ...part }));
      setForm({ ...form, ...part });
    },
    clear: () => pageStorage().removeItem(key),
  };
}
