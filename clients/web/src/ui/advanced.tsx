// Renders a collapsed section for the settings that few people need.

import { type ReactNode, useState } from 'react';
import { t } from './texts.ts';
import './advanced.css';

export function Advanced(props: {
  /** Set this if one of the settings needs the person's attention, such as a limit that has been reached. */
  readonly startsOpen?: boolean;
  readonly children: ReactNode;
}) {
  const [startsOpen] = useState(props.startsOpen);
  return (
    <details className="advanced" open={startsOpen}>
      <summary>{t('advanced')}</summary>
      <div className="dialog-form">{props.children}</div>
    </details>
  );
}
