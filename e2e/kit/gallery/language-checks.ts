// Checks of a screen in the right-to-left pseudo-language. Each function runs in the page, so it stands alone.

/** In the pseudo-language every letter has an accent, also in the gallery's data. */
export function findUntranslated(): string[] {
  // The product, the names that the browser gives its microphones and speakers, addresses, paths, ids and codes.
  const neutral =
    /Rockpool|Fake Audio (In|Out)put|\S*(localhost|\.example\.|\w:[\w/])\S*|docs\/\S+|\b(?=[A-Za-z]*\d)\w+\b|\b[A-Z\d]\b|\b[A-Z\d]{4}\b/g;
  const texts = [...document.body.querySelectorAll('*')].flatMap((element) => {
    // Languages are offered by their own names.
    if (element.closest('code, option[lang], textarea > *, script, style') !== null) return [];
    const attributes = ['aria-label', 'aria-description', 'title', 'placeholder', 'alt'];
    const children = element.matches('textarea') ? [] : [...element.childNodes];
    return [
      ...attributes.map((name) => element.getAttribute(name) ?? ''),
      ...children.map((node) => (node instanceof Text ? node.data : '')),
    ];
  });
  const isPlain = (text: string) =>
    /[A-Za-z](?!\p{M})/u.test(text.replace(neutral, '').normalize('NFD'));
  return texts.filter(isPlain).map((text) => `"${text.slice(0, 80)}" is not translated`);
}

/** Text that leaves the window, its dialog or its button, unless it is shortened on purpose. */
export function findOverflow(): string[] {
  const isShortened = (element: Element | null): boolean => {
    if (element === null) return false;
    const { textOverflow, webkitLineClamp, clipPath } = getComputedStyle(element);
    const cuts = textOverflow === 'ellipsis' || webkitLineClamp !== 'none' || clipPath !== 'none';
    return cuts || isShortened(element.parentElement);
  };
  const faults: string[] = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const parent = node.parentElement;
    if (!parent?.checkVisibility({ visibilityProperty: true }) || isShortened(parent)) continue;
    range.selectNode(node);
    const text = range.getBoundingClientRect();
    const frames = [document.documentElement, parent.closest('dialog'), parent.closest('button')];
    const boxes = frames.flatMap((frame) => frame?.getBoundingClientRect() ?? []);
    if (
      text.width > 0 &&
      boxes.some((it) => text.left < it.left - 1 || text.right > it.right + 1)
    ) {
      faults.push(`"${node.textContent?.slice(0, 80)}" does not fit`);
    }
  }
  return faults;
}

/** Turns the page to left-to-right for a moment: every box must then be where a mirror shows it. */
export function findUnmirrored(): string[] {
  const root = document.documentElement;
  if (root.dir !== 'rtl') return ['the page does not run from right to left'];
  // Within a line of text, the text's own direction decides.
  const boxesIn = (parent: Element): Element[] =>
    [...parent.children].flatMap((child) => {
      const { display, clipPath } = getComputedStyle(child);
      if (display.startsWith('inline') || display === 'none' || clipPath !== 'none') return [];
      const isClosed = child.matches('svg, select, [dir], details:not([open])');
      return [...(display === 'contents' ? [] : [child]), ...(isClosed ? [] : boxesIn(child))];
    });
  const elements = boxesIn(document.body);
  const lefts = elements.map((element) => element.getBoundingClientRect().left);
  const icons = [...document.querySelectorAll('.lucide-arrow-left, .lucide-send-horizontal')];
  const unturned = icons.filter((icon) => getComputedStyle(icon).scale !== '-1 1');
  root.dir = 'ltr';
  const moved = elements.filter((element, at) => {
    const { right, width } = element.getBoundingClientRect();
    return width > 0 && Math.abs(root.clientWidth - right - (lefts[at] ?? 0)) > 1.5;
  });
  root.dir = 'rtl';
  return [...moved, ...unturned].map(
    (element) => `${element.localName}.${element.getAttribute('class') ?? ''} is not mirrored`,
  );
}

/**
 * The English names of the buttons of the topmost dialog, or else of the page, also in panes that are hidden. Presses
 * the first one that has the name `pressed`; undefined if there is none.
 */
export function useButtons(pressed?: string): string[] | undefined {
  const scope = [...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body;
  const buttons = [...scope.querySelectorAll('button')].filter(({ disabled }) => !disabled);
  const names = buttons.map((button) =>
    (button.getAttribute('aria-label') ?? button.textContent)
      .normalize('NFD')
      // Also without times, which change.
      .replace(/[^A-Za-z ]/g, '')
      .trim(),
  );
  if (pressed === undefined) return names;
  const button = buttons[names.indexOf(pressed)];
  button?.click();
  return button && names;
}
