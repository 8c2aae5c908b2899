import { type ExitCode, exitCodes } from '../base/exit-codes.ts';
import { throwIfProblems } from '../base/refuse.ts';
import { xervCrate } from '../base/xerv-crate.ts';
import type { CommandContext } from '../command-context.ts';

const { name, version } = xervCrate;

/** Both stages use it: the program needs the libc that it was linked with. */
const debian = 'trixie';

/**
 * ASCII only, because Windows PowerShell changes other characters in a pipe. Image names have their
 * registry, because podman and buildah assume none.
 */
const text = `# XERV ${version}, from the crate ${name} on crates.io. Needs no other file.
FROM docker.io/library/rust:1.95-slim-${debian} AS build
RUN cargo install ${name} --version ${version} --locked --root /out

FROM docker.io/library/debian:${debian}-slim
# The chart loads pipelines and tests the API with curl. XERV writes to /tmp/xerv.
RUN apt-get update \\
 && apt-get install -y --no-install-recommends ca-certificates curl \\
 && rm -rf /var/lib/apt/lists/* \\
 && useradd --uid 1000 --user-group --home-dir /data xerv \\
 && install -d -o xerv -g xerv /data /tmp/xerv
COPY --from=build /out/bin/${name} /usr/local/libexec/xerv
# XERV stops listening if it runs out of open files, and containerd 2 starts it with a limit of 1,024.
RUN printf '%s\\n' '#!/bin/sh' 'ulimit -n "$(ulimit -Hn)"' 'exec /usr/local/libexec/xerv "$@"' > /usr/local/bin/xerv \\
 && chmod 755 /usr/local/bin/xerv
USER 1000:1000
WORKDIR /data
EXPOSE 8080
# As process 1, XERV ignores SIGTERM.
STOPSIGNAL SIGINT
ENTRYPOINT ["xerv"]
CMD ["serve"]
`;

/** `dockerfile`: prints a Dockerfile for XERV's image. Needs no cluster. */
export async function dockerfile(context: CommandContext): Promise<ExitCode> {
  throwIfProblems(exitCodes.usage, context.invocation.problems);
  context.print(text);
  return exitCodes.done;
}
