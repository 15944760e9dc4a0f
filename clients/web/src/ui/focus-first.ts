// Sets the initial focus in a dialog, or in one of its screens.

/** Focuses the first `data-first` element, input or primary button, skipping switches and other buttons. */
export function focusFirst(container: HTMLElement): void {
  container
    .querySelector<HTMLElement>(
      '[data-first], input:not([role="switch"], [hidden]), textarea, .button-primary',
    )
    ?.focus();
}
