import { Component, type ReactNode } from 'react';
import { Button } from '../ui/button.tsx';
import { WelcomeFrame } from '../ui/welcome-frame.tsx';
import { t } from './texts.ts';

/**
 * Shows a message instead of an empty page if a part fails to load or render. React supports this only in
 * class components.
 */
export class ErrorBoundary extends Component<
  { readonly children: ReactNode },
  { hasFailed: boolean }
> {
  override state = { hasFailed: false };

  static getDerivedStateFromError(): { hasFailed: boolean } {
    return { hasFailed: true };
  }

  override render(): ReactNode {
    if (!this.state.hasFailed) return this.props.children;
    return (
      <WelcomeFrame title={t('incomplete.title')}>
        <p>{t('incomplete.text')}</p>
        <Button look="primary" onClick={() => location.reload()}>
          {t('reload')}
        </Button>
      </WelcomeFrame>
    );
  }
}
