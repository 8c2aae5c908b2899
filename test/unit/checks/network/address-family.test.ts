import { expect, test } from 'vitest';
import { addressFamilyCheck } from '../../../../src/checks/network/address-family.ts';
import { runCheck } from '../../../../src/checks/run.ts';
import { known, savedClusterReader } from '../../../../src/facts/reads.ts';
import { checkInput, fix } from '../../../support/check-input.ts';

test('XV-718: a cluster with IPv6 addresses only needs a server that listens on them', async () => {
  const look = async (address: string, values = {}) => {
    const cluster = savedClusterReader({ clusterAddress: known(address) });
    return (await runCheck(addressFamilyCheck, checkInput({ values }), cluster))[0];
  };
  expect(await look('10.96.0.1')).toMatchObject({ status: 'pass' });

  const failed = await look('fd00:10:96::1');

  expect(failed).toMatchObject({ status: 'fail' });
  expect(await look('fd00:10:96::1', fix(failed, {}))).toMatchObject({ status: 'pass' });
});
