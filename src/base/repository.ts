import { repository } from '../../package.json';

/** The web address of this project's repository. */
export const repositoryUrl: string = repository.url.replace(/^git\+|\.git$/g, '');
