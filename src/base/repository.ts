import { repository } from '../../package.json';

/** The web address of this project's repository. */
export const repositoryUrl: string = repository.url.replace(/^git\+|\.git$/g, '');

/** Ends every advice to make a backup. */
export const backupGuide = `See ${repositoryUrl}/blob/main/docs/volumes.md#backing-up-a-volume`;

/** Ends every advice about a PVC that is being deleted. */
export const deletedClaimGuide = `See ${repositoryUrl}/blob/main/docs/volumes.md#when-a-pvc-is-being-deleted`;
