import { expect, test } from 'vitest';
import { adviseBuild } from '../../../src/release/build-image.ts';
import { printed } from '../../support/printed.ts';

function commandsFor(context: string): string[] {
  const advice = adviseBuild({ context, namespace: 'shop', release: 'xerv', flags: undefined });
  return printed(advice).match(/(?<=^ {2}).*/gm) ?? [];
}

test('the steps to build an image use a registry, and mention the local alternatives', () => {
  expect(commandsFor('lab')).toEqual([
    'create-xerv-deploy dockerfile | docker build -t REPOSITORY:0.1.0 -',
    'docker push REPOSITORY:0.1.0',
    'create-xerv-deploy upgrade --image REPOSITORY:0.1.0 --context lab -n shop',
    'kind load docker-image REPOSITORY:0.1.0',
    'minikube image load REPOSITORY:0.1.0',
  ]);
});

test.each([
  ['kind-my-dev', 'kind load docker-image xerv:0.1.0 --name my-dev'],
  ['minikube', 'minikube image load xerv:0.1.0 -p minikube'],
])('%s needs no registry and no placeholder', (context, load) => {
  expect(commandsFor(context)).toEqual([
    'create-xerv-deploy dockerfile | docker build -t xerv:0.1.0 -',
    load,
    `create-xerv-deploy upgrade --image xerv:0.1.0 --context ${context} -n shop`,
  ]);
});
