/** A clock that only sleeping moves, so that a wait takes no real time. */
export function fakeClock() {
  let time = 0;
  return {
    now: () => time,
    sleep: async (milliseconds: number) => {
      time += milliseconds;
    },
  };
}
