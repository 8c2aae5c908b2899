/** A clock that only sleeping moves, so that a wait takes no real time. */
export function fakeClock() {
  let time = 0;
  let asleep = 0;
  return {
    now: () => time,
    asleep: () => asleep,
    /** Lets time pass in which the process does not run. */
    suspend: (seconds: number) => {
      time += seconds * 1000;
      asleep += seconds * 1000;
    },
    sleep: async (milliseconds: number) => {
      time += milliseconds;
    },
  };
}
