// Contains rendering errors, so that one broken component does not blank the whole page.

import { Component, type ReactNode } from 'react';
import { log } from '../platform/log.ts';

interface Props {
  readonly children?: ReactNode;
  readonly fallback: ReactNode;
  /** After a failure, the children are tried again when this value changes. */
  readonly subject?: unknown;
}

interface State {
  readonly hasFailed: boolean;
  readonly subject?: unknown;
}

/** Draws `fallback` if the children fail to render. React supports this only in class components. */
export class ErrorBoundary extends Component<Props, State> {
  override state: State = { hasFailed: false };

  static getDerivedStateFromProps({ subject }: Props, state: State): State | null {
    return subject === state.subject ? null : { hasFailed: false, subject };
  }

  static getDerivedStateFromError(): State {
    return { hasFailed: true };
  }

  override componentDidCatch(cause: unknown): void {
    log.error('A part of the page was not drawn.', cause);
  }

  override render(): ReactNode {
    return this.state.hasFailed ? this.props.fallback : this.props.children;
  }
}
