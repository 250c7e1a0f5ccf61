/** The schedule in words, and as it was written. */
export function Words({ trigger: t }: { trigger: { words?: string; cron_schedule: string } }) {
  return <>{t.words ? t.words[0]!.toUpperCase() + t.words.slice(1) + " " : ""}<small class="mono cron">{t.cron_schedule}</small></>
}
