import type { Capabilities } from '@rockpool/client-core';
import type { ReactNode } from 'react';
import type { AppServices } from '../platform/services.ts';

export type PageState =
  | { readonly kind: 'opening'; readonly screen?: ReactNode }
  | { readonly kind: 'ready'; readonly services: AppServices }
  | { readonly kind: 'blocked'; readonly by: NonNullable<Capabilities['blockedBy']> }
  | { readonly kind: 'elsewhere'; readonly takeOver: () => void }
  | { readonly kind: 'outdated' }
  | { readonly kind: 'failed'; readonly cause: unknown };
