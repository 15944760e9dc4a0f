// Sets the initial focus in a dialog or step.

/** Focuses the main element of a dialog or step, rather than the buttons and switches around it. */
export function focusFirst(container: HTMLElement): void {
  container
    .querySelector<HTMLElement>(
      '[data-first], input:not([role="switch"], [hidden]), textarea, .button-primary',
    )
    ?.focus();
}
