// The dialog that searches messages and shared files, in one pool or in all.

import {
  type ActionError,
  type Id,
  type PoolView,
  SEARCH_HITS,
  type SearchQuery,
  type SearchResult,
} from '@rockpool/client-core';
import { CalendarDays, ListFilter } from 'lucide-react';
import { type KeyboardEvent, useEffect, useMemo, useRef, useState } from 'react';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices } from '../../platform/services.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { failedUnexpectedly } from '../../ui/own-error.ts';
import { poolName } from '../../ui/pool-name.ts';
import { ProgressBar } from '../../ui/progress-bar.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { ImportSearchLinks } from '../moving-in/search-link.tsx';
import { FoundFiles, useFoundFiles } from '../shared-folders/found-files.tsx';
import { MessageLink } from './message-link.tsx';
import {
  authorOptions,
  fileWordsOf,
  hasFilters,
  hasReversedDays,
  knownAuthors,
  NO_FILTERS,
  queryOf,
  type SearchForm,
} from './search-form.ts';
import { t } from './texts.ts';
import './search-dialog.css';

const WORDS_CHARACTERS_MAX = 200;
const HITS_MAX = 1_000;

/**
 * The last search from which a hit was opened, so that Back can restore the search. It is not put into the URL, which
 * browsers store.
 */
let searchToRestore:
  | { readonly from: Id; readonly form: SearchForm; readonly limit: number; readonly entryId: Id }
  | undefined;

export function SearchDialog(props: {
  readonly pools: readonly PoolView[];
  /** The pool that is searched at first. If it is undefined, all pools are searched. */
  readonly poolId: Id | undefined;
  readonly onClose: () => void;
}) {
  const { pools, poolId: from = '' } = props;
  const before = searchToRestore?.from === from ? searchToRestore : undefined;
  const [form, setForm] = useState<SearchForm>(
    before?.form ?? { ...NO_FILTERS, words: '', poolId: from },
  );
  const [limit, setLimit] = useState(before?.limit ?? SEARCH_HITS);
  const [leftAt, setLeftAt] = useState(before?.entryId);
  const query = useMemo(() => ({ ...queryOf(form), limit }), [form, limit]);
  const { answer, isSlow } = useSearch(query);
  const frame = useRef<HTMLElement>(null);
  useEffect(() => {
    searchToRestore = undefined;
    frame.current?.querySelector('input')?.select();
  }, []);

  const change = (changes: Partial<SearchForm>) => {
    setForm({ ...form, ...changes });
    setLimit(SEARCH_HITS);
    setLeftAt(undefined);
  };
  // An empty query is run only so that the engine loads the messages while the person begins to type. Its results are
  // not shown.
  const isAsked = Object.keys(answer?.query ?? {}).some((it) => it !== 'poolId' && it !== 'limit');
  const result = isAsked ? answer?.result : undefined;
  const hits = shownHits(result, pools);
  const here = pools.find(({ id }) => id === from && [id, ''].includes(form.poolId));
  const files = useFoundFiles(searchedPools(pools, form), fileWordsOf(form));
  const count = hits.length + files.length;
  const progress = answer?.result?.progress ?? 1;
  return (
    <Dialog title={t('title')} onClose={props.onClose}>
      <search className="search" ref={frame} onKeyDown={moveAmongHits}>
        <Fields pools={pools} result={result} form={form} onChange={change} />
        {answer?.error !== undefined && <Failure error={answer.error} />}
        <p role="status" className="soft small">
          {progress < 1 || isSlow ? t('searching') : outcomeInWords(form, result, count)}
        </p>
        {progress < 1 && <ProgressBar label={t('progress')} value={progress} max={1} />}
        <FoundFiles files={files} />
        {hits.length > 0 && (
          <ul aria-label={t('hits')} aria-busy={isSlow}>
            {hits.map(({ pool, entry }) => (
              <li key={entry.id} ref={entry.id === leftAt ? scrollIntoView : undefined}>
                <MessageLink
                  pool={pool}
                  entry={entry}
                  note={form.poolId === '' ? poolName(pool) : undefined}
                  words={answer?.query.words}
                  onOpen={() => {
                    searchToRestore = { from, form, limit, entryId: entry.id };
                  }}
                />
              </li>
            ))}
          </ul>
        )}
        {result?.hasMore && limit < HITS_MAX && (
          <Button busy={answer?.query !== query} onClick={() => setLimit(limit + SEARCH_HITS)}>
            {t('more')}
          </Button>
        )}
        {result?.hasMore && limit >= HITS_MAX && <p className="soft small">{t('tooMany')}</p>}
        {here && form.words.trim() !== '' && <ImportSearchLinks pool={here} words={form.words} />}
      </search>
    </Dialog>
  );
}

function searchedPools(pools: readonly PoolView[], { poolId }: SearchForm) {
  return pools.filter(({ id }) => [id, ''].includes(poolId));
}

function Fields(props: Parameters<typeof SearchFilters>[0]) {
  const { pools, form, onChange } = props;
  const [showsFilters, setShowsFilters] = useState(hasFilters(form));
  return (
    <>
      <TextField
        label={t('words')}
        type="search"
        dir={form.words === '' ? undefined : 'auto'}
        enterKeyHint="search"
        maxLength={WORDS_CHARACTERS_MAX}
        value={form.words}
        onChange={({ target }) => onChange({ words: target.value })}
      />
      <div className="search-tools">
        <SelectField
          label={t('where')}
          value={form.poolId}
          options={[
            { value: '', text: t('everywhere') },
            ...pools.map((pool) => ({ value: pool.id, text: poolName(pool) })),
          ]}
          onChoose={(poolId) => onChange({ poolId, userId: '' })}
        />
        <IconButton
          label={t('filters')}
          icon={<ListFilter />}
          aria-expanded={showsFilters}
          onClick={() => {
            // Hiding the filters resets them, because hidden filters would exclude messages for no visible reason.
            if (showsFilters) onChange(NO_FILTERS);
            setShowsFilters(!showsFilters);
          }}
        />
        {form.poolId !== '' && (
          <IconButton
            label={t('date.title')}
            icon={<CalendarDays />}
            onClick={() => openDialog(`date/${form.poolId}`)}
          />
        )}
      </div>
      {showsFilters && <SearchFilters {...props} pools={searchedPools(pools, form)} />}
    </>
  );
}

/** Leaves out hits that the view shows as deleted, since the view learns of that before the search is repeated. */
function shownHits(result: SearchResult | undefined, pools: readonly PoolView[]) {
  const entries = pools.flatMap((pool) => [...(pool.earlier?.entries ?? []), ...pool.entries]);
  const deleted = new Set(entries.filter(({ kind }) => kind === 'retracted').map(({ id }) => id));
  return (result?.hits ?? []).flatMap(({ poolId, entry }) => {
    const pool = pools.find(({ id }) => id === poolId);
    const isBlocked = pool?.ignored[entry.author.userId]?.how === 'blocked';
    return pool && !isBlocked && !deleted.has(entry.id) ? { pool, entry } : [];
  });
}

function scrollIntoView(hit: HTMLElement | null): void {
  hit?.scrollIntoView({ block: 'nearest' });
}

function outcomeInWords(form: SearchForm, result: SearchResult | undefined, count: number): string {
  if (hasReversedDays(form)) return t('reversedDays');
  if (result === undefined) return t('hint');
  return t(result.hasMore ? 'newestHits' : 'allHits', { count });
}

/** The arrow keys move the focus from the search field through the hits. Enter in the field goes to the first hit. */
function moveAmongHits(event: KeyboardEvent<HTMLElement>): void {
  const stops = [...event.currentTarget.querySelectorAll<HTMLElement>('[type=search], a')];
  const at = stops.indexOf(event.target as HTMLElement);
  const isDown = event.key === 'ArrowDown' || (event.key === 'Enter' && at === 0);
  if (at === -1 || event.nativeEvent.isComposing || !(isDown || event.key === 'ArrowUp')) return;
  event.preventDefault();
  stops[at + (isDown ? 1 : -1)]?.focus();
}

function SearchFilters(props: {
  /** The pools that are being searched. */
  readonly pools: readonly PoolView[];
  readonly result: SearchResult | undefined;
  readonly form: SearchForm;
  readonly onChange: (changes: Partial<SearchForm>) => void;
}) {
  const { form, onChange } = props;
  const ofHits = props.result?.hits.map(({ entry }) => entry.author) ?? [];
  const chosen = form.chosen?.userId === form.userId ? [form.chosen] : [];
  const people = knownAuthors(props.pools, [...chosen, ...ofHits]);
  return (
    <div className="search-filters">
      <SelectField
        label={t('person')}
        value={form.userId}
        options={[{ value: '', text: t('anybody') }, ...authorOptions(people)]}
        onChoose={(userId) =>
          onChange({ userId, chosen: people.find((it) => it.userId === userId) })
        }
      />
      <SelectField
        label={t('kind')}
        value={form.kind}
        options={[
          { value: '', text: t('anyKind') },
          { value: 'file', text: t('onlyFiles') },
          { value: 'text', text: t('onlyTexts') },
        ]}
        onChoose={(kind) => onChange({ kind })}
      />
      <TextField
        label={t('firstDay')}
        type="date"
        value={form.firstDay}
        onChange={({ target }) => onChange({ firstDay: target.value })}
      />
      <TextField
        label={t('lastDay')}
        type="date"
        value={form.lastDay}
        onChange={({ target }) => onChange({ lastDay: target.value })}
      />
    </div>
  );
}

/** The pause before each search, so that fast typing causes few searches and the page can render between them. */
const PAUSE_MS = 30;
/** After this time without an answer, the person is told that the search still runs. */
const SLOW_MS = 300;
/** The search is repeated at this interval, because messages can be edited or deleted while their hits are shown. */
const REFRESH_MS = 5_000;

interface Answer {
  /** The query to which these results belong. It lags behind the form until the next answer arrives. */
  readonly query: SearchQuery;
  readonly result?: SearchResult;
  readonly error?: ActionError;
}

/** Polls the search: quickly until the engine has read all stored messages, and then every `REFRESH_MS`. */
function useSearch(query: SearchQuery) {
  const { rockpool } = useServices();
  const [answer, setAnswer] = useState<Answer>();
  const [isSlow, setIsSlow] = useState(false);
  useEffect(() => {
    let isStale = false;
    let isAnswered = false;
    const search = async () => {
      const found = await rockpool.search(query).catch(failedUnexpectedly);
      if (isStale) return;
      isAnswered = true;
      setIsSlow(false);
      setAnswer(found.ok ? { query, result: found.value } : { query, error: found.error });
      if (found.ok) timer = setTimeout(search, found.value.progress < 1 ? PAUSE_MS : REFRESH_MS);
    };
    let timer = setTimeout(search, PAUSE_MS);
    const slowTimer = setTimeout(() => isAnswered || setIsSlow(true), SLOW_MS);
    return () => {
      isStale = true;
      clearTimeout(timer);
      clearTimeout(slowTimer);
    };
  }, [rockpool, query]);
  return { answer, isSlow };
}
