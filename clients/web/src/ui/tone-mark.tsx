import type { Tone } from '@rockpool/client-core';
import { CircleCheck, CircleHelp, CircleX, type LucideIcon, TriangleAlert } from 'lucide-react';
import { t } from './texts.ts';

const ICONS: Readonly<Record<Tone, LucideIcon>> = {
  good: CircleCheck,
  fair: TriangleAlert,
  bad: CircleX,
  unknown: CircleHelp,
};

/** An icon with a colour, and a text for screen readers. */
export function ToneMark({ tone }: { readonly tone: Tone }) {
  const Icon = ICONS[tone];
  return (
    <>
      <Icon className="tone-mark" data-tone={tone} aria-hidden="true" />
      <span className="visually-hidden">{t(`tone.${tone}`)}</span>
    </>
  );
}
