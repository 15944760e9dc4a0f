// Renders a rating, such as good or bad, as a coloured icon with a text for screen readers.

import type { Tone } from '@rockpool/client-core';
import { CircleCheck, CircleHelp, CircleX, type LucideIcon, TriangleAlert } from 'lucide-react';
import { t } from './texts.ts';

const ICONS: Readonly<Record<Tone, LucideIcon>> = {
  good: CircleCheck,
  fair: TriangleAlert,
  bad: CircleX,
  unknown: CircleHelp,
};

export function ToneMark({ tone }: { readonly tone: Tone }) {
  const Icon = ICONS[tone];
  return (
    <>
      <Icon className="tone-mark" data-tone={tone} aria-hidden="true" />
      <span className="visually-hidden">{t(`tone.${tone}`)}</span>
    </>
  );
}
