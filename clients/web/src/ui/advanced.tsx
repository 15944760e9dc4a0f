import { type ReactNode, useState } from 'react';
import { t } from './texts.ts';
import './advanced.css';

/** Folds the settings that few people need. */
export function Advanced(props: {
  /** One of them is in force, and may have something to say. */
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
