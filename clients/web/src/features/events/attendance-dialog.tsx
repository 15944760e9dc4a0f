// The dialog that shows each person's answers for the dates of an event so far.

import type { Attendance, EventAnswer } from '@rockpool/client-core';
import { dayOf, startInWords } from '@rockpool/client-core/events';
import { language } from '../../platform/language/language.ts';
import { useServices } from '../../platform/services.ts';
import type { PopupProps } from '../../shell/feature.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { download } from '../files/save-to-disk.ts';
import { csvOf } from './csv.ts';
import { inMenu } from './menu-texts.ts';
import { t } from './texts.ts';
import { useQuery } from './use-asked.ts';
import './events.css';

/** The table shows only this many of the newest dates. The CSV file has all dates. */
const DATES_SHOWN = 26;

const yesCount = (answers: readonly (EventAnswer | null)[]) =>
  answers.filter((it) => it === 'yes').length;
const inWords = (answer: EventAnswer | null) => (answer ? t(answer) : '');

export function AttendanceDialog({ entry, onClose }: PopupProps) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const { revision = '', firstDay = '' } = entry.event ?? {};
  const result = useQuery(() => rockpool.eventAttendance(poolId, entry.id), revision);
  const save = ({ dates, people }: Attendance) => {
    const head = [t('attendance.name'), t('attendance.sum'), ...dates.map((it) => dayOf(it.start))];
    const rows = people.map(({ person, answers }) => [
      ...[shownName(person), yesCount(answers)],
      ...answers.map(inWords),
    ]);
    download(new Blob([csvOf([head, ...rows])]), `attendance-${firstDay}.csv`);
  };
  return (
    <Dialog title={inMenu('attendance')} onClose={onClose}>
      {result?.ok === false && <Failure error={result.error} />}
      {result?.ok && (
        // The button is inside the scrolling element, so that the arrow keys scroll the table while the button has the
        // focus.
        <div className="attendance">
          <Table title={entry.event?.plan.title ?? ''} {...result.value} />
          <Button onClick={() => save(result.value)}>{t('attendance.save')}</Button>
        </div>
      )}
    </Dialog>
  );
}

function Table({ title, dates, people }: Attendance & { readonly title: string }) {
  const shown = [...dates.entries()].slice(-DATES_SHOWN).reverse();
  return (
    <table>
      <caption dir="auto">{title}</caption>
      <thead>
        <tr>
          <th scope="col">{t('attendance.name')}</th>
          <th scope="col">{t('attendance.sum')}</th>
          {shown.map(([, { date, start }]) => (
            <th key={date} scope="col">
              {startInWords({ start: dayOf(start), zone: 'UTC' }, language().locale)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {people.map(({ person, answers }) => (
          <tr key={person.userId}>
            <th scope="row">
              <bdi>{shownName(person)}</bdi>
            </th>
            <td>{yesCount(answers)}</td>
            {shown.map(([at, { date }]) => (
              <td key={date}>{inWords(answers[at] ?? null)}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
