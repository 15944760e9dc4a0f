import { useCallback } from 'react';
import { useServices } from '../../platform/services.ts';
import { usePolled } from '../../ui/use-polled.ts';

export function useFileLinks() {
  const { rockpool } = useServices();
  const { value, refresh } = usePolled(useCallback(() => rockpool.fileLinks(), [rockpool]));
  return { links: value ?? [], refresh };
}
