// Dates without a time, as calendars and sheets have them.

export const dateOrders = { "": "Choose one", dmy: "Day first: 31/12/2099", mdy: "Month first: 12/31/2099" }

const inWords = new Intl.DateTimeFormat("en-GB", { weekday: "short", day: "numeric", month: "short", year: "numeric", timeZone: "UTC" })

/** "Fri 25 Dec 2026". A calendar's date has no time zone. */
export const dateWords = (date: string) => inWords.format(new Date(date)).replace(",", "")
