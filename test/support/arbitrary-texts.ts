import * as fc from 'fast-check';

/** Texts on the border between text, number, boolean and null. */
export const oddTexts = [
  ...['', '~', 'null', 'Null', 'NULL', 'nULL', 'none', '=', '-', '+', '.', '..', '_', ','],
  ...'5e63673 5e3 1234e56 e2 E-2 .0_ 0x_ 0_ -. << 1.10 1e6 0.00001 3.14159265358 a?b'.split(' '),
  ...['0_b1', '0_x1F', '0_o7', '1e_3', '1e3_', '1_e+_3'],
  ...'y Y yes Yes YES yEs n N no No NO on On ON off Off OFF true True TRUE tRUE false False'.split(
    ' ',
  ),
  ...'0 -0 +0 00 07 0777 08 0778 0o7 0O7 0o8 0b1 0B1 0b2 -0b1 0b+1 0b-1 -0b+1 0x1F 0X1f -0x1f'.split(
    ' ',
  ),
  ...'+12 -12 1_000 1__0 1_ _1 0_7 0x_1 0b_1 +_1 -_.5 1e3 1E3 1e+3 1e-3 1e 1.e3 1. .5 .5e3 .e3'.split(
    ' ',
  ),
  ...'+.5 -.5 ._5 .5_0 1.5_0 0.0 -0.0 1e400 -1e400 .1e999 1e-400 12:30 1:2:3 190:20:30.15'.split(
    ' ',
  ),
  ...'.inf -.inf +.inf .Inf .INF .nan .NaN .NAN inf nan Infinity 0xg 0x 0b 0o 1,000 1.2.3'.split(
    ' ',
  ),
  ...'2001-01-01 2001-1-1 2001-12-14t21:59:43.10-05:00 2001-99-99 0001-01-01 1-2 1e5e5'.split(' '),
  ...'9007199254740991 9007199254740993 -9007199254740993 9223372036854775807'.split(' '),
  ...'9223372036854775808 18446744073709551615 18446744073709551616 -9223372036854775808'.split(
    ' ',
  ),
  ...'-9223372036854775809 +18446744073709551615 0xffffffffffffffff 0xfffffffffffffffff'.split(' '),
  ...'0777777777777777777777 07777777777777777777777 100000000000000000000 1e21 1e20'.split(' '),
  ...'10Gi 100m 1.5Gi 0.1 latest v1 1.0 "x" a@b 10.0.0.1 30s 1000000 é ſ falſe'.split(' '),
];

export const nearNumbers = fc.string({
  unit: fc.constantFrom(...'0017_.:eExXoObB+-aAfF9yYnNtT~'),
  maxLength: 7,
});

export const anyText = fc.oneof(
  fc.constantFrom(...oddTexts),
  nearNumbers,
  fc.string({ unit: fc.constantFrom(...'0123456789eb'), minLength: 7, maxLength: 7 }),
  // helm folds a long line at its spaces, in each style of quotes.
  fc.string({
    unit: fc.oneof(
      { arbitrary: fc.constantFrom('a-long-word ', ' ', 'a few words'), weight: 9 },
      fc.constantFrom(...'\n\t\'"\\#:-é😀\u00a0'),
    ),
    minLength: 10,
    maxLength: 30,
  }),
  fc.string({ unit: 'binary', maxLength: 12 }),
  fc.string({ unit: fc.constantFrom(...' \n\t\r:#-?"\'\\|>&*!%@`{}[],a0'), maxLength: 12 }),
  fc
    .array(fc.constantFrom('a', ' b', 'c ', '', ' ', '\t', '#', '---', '...', '- x'), {
      maxLength: 5,
    })
    .map((lines) => lines.join('\n')),
);
