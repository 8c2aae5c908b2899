import type { Problem } from '../../base/errors.ts';
import { isSameText } from '../../base/line-ends.ts';
import { collect } from '../../base/refuse.ts';
import { hasFeature, xervFeatures } from '../../base/xerv-features.ts';
import type { Line } from '../../plain/line.ts';
import { findPipelines } from '../../plan/input/find-pipelines.ts';
import { readPipelineFile } from '../../plan/input/pipeline-input.ts';
import type { OwnPipeline } from '../../release/pipelines/own.ts';
import { pipelineLayer } from '../../values/layers.ts';
import type { Pipeline } from '../../values/pipeline.ts';
import type { Ending, UpToDate } from '../results.ts';
import { reviewPlan } from '../review-plan.ts';
import { currentValues, type WizardState, withChoices } from '../state.ts';
import { problemLines } from '../target/connect.ts';
import { type Option, takeOrAsk } from '../ui.ts';

/** These values cannot collide with a listed file, because each file's path includes a folder. */
const typeOption = 'type';
const removeOption = 'remove';

/** Adds, replaces or removes the release's pipeline after a review. @returns undefined to go back */
export async function changePipeline(
  state: WizardState,
  current: OwnPipeline | undefined,
): Promise<Ending | UpToDate | undefined> {
  const { ui, context } = state;
  let selected: string | undefined;
  for (;;) {
    const found = await findPipelines(context, current);
    const files = found.map((pipeline) => fileOption(pipeline, current));
    const reply = await ui.choose({
      title: current
        ? `What should happen to ${current.name}?`
        : 'Which pipeline should XERV load?',
      lines: introduce(state, current, found.length > 0),
      options: [
        ...files,
        {
          value: typeOption,
          label: 'Another file',
          hint: 'type its path',
          isField: true,
          isPath: true,
        },
        ...(current
          ? [{ value: removeOption, label: 'Remove it', hint: 'your file stays', stays: true }]
          : []),
      ],
      selected: selected ?? files.find(({ note }) => note === undefined)?.value ?? typeOption,
    });
    if (reply.kind !== 'chosen') return undefined;

    selected = reply.value;
    const pipeline =
      selected === typeOption
        ? await typePipeline(state, reply.typed)
        : found.find(({ file }) => file === selected);
    if (!pipeline && selected !== removeOption) continue;

    const result = await reviewPlan({
      ...withChoices(state, { pipeline: pipeline?.file ?? false }),
      pipeline: [pipelineLayer(pipeline)],
    });
    if (result.kind !== 'back') return result;
    // A failed attempt has changed the release, so the home screen must read it again.
    if (result.state.cluster !== state.cluster) return undefined;
  }
}

function introduce(
  state: WizardState,
  current: OwnPipeline | undefined,
  hasFiles: boolean,
): Line[] {
  const holdsOnlyOne = !hasFeature('severalPipelines', currentValues(state).values.image);
  return [
    { text: 'A pipeline is a workflow in a YAML file. Every pod loads it when it starts.' },
    ...(current && holdsOnlyOne ? [{ text: xervFeatures.severalPipelines.missing }] : []),
    ...(hasFiles ? [] : [{ text: 'This folder has no pipeline file.' }]),
  ];
}

function fileOption(
  { file, name, definition }: Pipeline,
  current: OwnPipeline | undefined,
): Option {
  const option = { value: file, label: file, onOneLine: true } as const;
  if (!current) return { ...option, hint: `add ${name}` };
  if (current.name !== name) return { ...option, hint: `replace it with ${name}` };
  const isSame = isSameText(definition.reveal(), current.definition ?? '');
  return isSame ? { ...option, note: 'current' } : { ...option, hint: 'deploy this version' };
}

async function typePipeline(
  { ui, context }: WizardState,
  typed: string | undefined,
): Promise<Pipeline | undefined> {
  let problems: Problem[] = [];
  let path = '';
  for (;;) {
    const reply = await takeOrAsk(ui, problems.length > 0 ? undefined : typed, {
      title: 'Which pipeline file?',
      lines: problems.flatMap(problemLines),
      value: path,
      placeholder: './orders.yaml',
      isPath: true,
      // `-` would mean standard input, which the wizard needs for the keyboard.
      check: (text) =>
        ['', '-'].includes(text.trim()) ? { message: 'Enter a file path.' } : undefined,
    });
    if (reply.kind !== 'chosen') return undefined;
    path = reply.value.trim();
    problems = [];
    const pipeline = await collect(() => readPipelineFile(context, path), problems);
    if (pipeline) return pipeline;
  }
}
