const DAYS = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"];
const MONTHS = [
  ...["January", "February", "March", "April", "May", "June", "July"],
  ...["August", "September", "October", "November", "December"],
];

/**
 * Formats a time by an alert's `timestamp-format`: strftime conversions in local time, plus
 * Pacemaker's `%06N`, `%03N` and `%N` for fractions of a second (Pacemaker Explained, "Alerts").
 * The default is Pacemaker's. Unknown conversions are left unchanged.
 */
export function alertTime(at: number, format = "%H:%M:%S.%06N"): string {
  const letters = lettersOf(new Date(at));
  return format.replace(/%(?:0?(\d?)N|([A-Za-z%]))/g, (whole, digits?: string, letter?: string) => {
    if (letter !== undefined) return letters[letter] ?? whole;
    // The timestamp has only microsecond precision.
    const microseconds = Math.min(999_999, Math.round((at % 1000) * 1000));
    return `${String(microseconds).padStart(6, "0")}000`.slice(
      0,
      digits === undefined || digits === "" ? 9 : Number(digits),
    );
  });
}

function lettersOf(date: Date): Readonly<Record<string, string>> {
  const two = (value: number) => String(value).padStart(2, "0");
  const [year, month, day] = [date.getFullYear(), date.getMonth(), date.getDate()];
  const [hour, minute, second] = [date.getHours(), date.getMinutes(), date.getSeconds()];
  const F = `${year}-${two(month + 1)}-${two(day)}`;
  const T = `${two(hour)}:${two(minute)}:${two(second)}`;
  const dayOfYear = Math.round((Date.UTC(year, month, day) - Date.UTC(year, 0, 0)) / 86_400_000);
  return {
    ...{ Y: String(year), m: two(month + 1), d: two(day), F, y: two(year % 100) },
    ...{ H: two(hour), M: two(minute), S: two(second), T, R: T.slice(0, 5) },
    ...{ I: two(hour % 12 || 12), p: hour < 12 ? "AM" : "PM", e: String(day).padStart(2, " ") },
    ...{ A: DAYS[date.getDay()]!, a: DAYS[date.getDay()]!.slice(0, 3) },
    ...{ B: MONTHS[month]!, b: MONTHS[month]!.slice(0, 3), h: MONTHS[month]!.slice(0, 3) },
    j: String(dayOfYear).padStart(3, "0"),
    s: String(Math.floor(date.getTime() / 1000)),
    z: offsetOf(date),
    "%": "%",
  };
}

/** The UTC offset, such as `+0100`. */
function offsetOf(date: Date): string {
  const east = -date.getTimezoneOffset();
  const [hours, minutes] = [Math.floor(Math.abs(east) / 60), Math.abs(east) % 60];
  return `${east < 0 ? "-" : "+"}${String(hours * 100 + minutes).padStart(4, "0")}`;
}
