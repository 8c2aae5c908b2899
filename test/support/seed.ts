import * as fc from 'fast-check';

// Every run tries the same cases, so that a failure belongs to the change that caused it.
fc.configureGlobal({ seed: Number(process.env.XERV_DEPLOY_FUZZ_SEED ?? 1) });
