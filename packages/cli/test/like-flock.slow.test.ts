import { expect, test } from "vitest";
import { shell, skipWithout, type Tool } from "./shell.js";

interface Row {
  readonly title: string;
  /** `$LOCK` is the wrapper. `signal NAME` sends a signal that is meant for the command of the last background job. */
  readonly script: string;
  readonly output: string;
  readonly files?: Readonly<Record<string, string>>;
  readonly needs?: readonly Tool[];
}

const wrappers = {
  // flock forwards no signal, so its users signal the command.
  flock: `export LOCK="flock lock"
    signal() { kill -$1 $(cat pid); }
    awaitWaiter() { for _ in $(seq 400); do grep -q -- "-> .*:$(stat -c %i lock) " /proc/locks && return; sleep 0.05; done; }`,
  dlock: `export LOCK="$DLOCK run k --"
    signal() { kill -$1 $!; }
    awaitWaiter() { await waiting; }`,
};

/**
 * A waiter's configuration, used as `DLOCK_URL=waiter.mjs`. It touches all standard streams, as drivers do, and creates
 * a file to signal that dlock has started.
 */
const waiter = `import { writeFileSync } from "node:fs"; import { stdin, stdout, stderr } from "node:process";
writeFileSync("waiting", ""); export default { url: "sqlite:./locks.db" };`;

/**
 * Prints how a program ended, because a shell cannot distinguish death by signal N from exit status 128 + N. The file
 * `group` has the program's process group before the program starts.
 */
const ending = `#!/usr/bin/env perl
my $pid = fork // die;
if (!$pid) { $SIG{INT} = "DEFAULT"; setpgrp; open my $file, ">", "group"; print $file $$; close $file; exec @ARGV }
waitpid $pid, 0;
print $? & 127 ? "signal " . ($? & 127) : "status " . ($? >> 8), "\\n";`;

/** Counts the signals of one kind until the file `go` appears. */
const counter = `#!/usr/bin/env perl
my $count = 0; $SIG{$ARGV[0]} = sub { $count++; open my $file, ">", "got" }; open my $file, ">", "began";
for (1 .. 400) { last if -e "go"; select undef, undef, undef, 0.05 }
$| = 1; print "received $count\\n"; open $file, ">", "counted";`;

/** Prints whether its stdin, stdout and stderr are non-blocking. */
const blocking = `#!/usr/bin/env perl
use Fcntl; print join(" ", map { fcntl($_, F_GETFL, 0) & O_NONBLOCK ? "non-blocking" : "blocking" } STDIN, STDOUT, STDERR), "\\n";`;

const job = `#!/bin/sh\ntouch began; await go; echo finished`;
/** Long enough for an unwanted signal to arrive. */
const settle = "sleep 0.5";

const rows: readonly Row[] = [
  {
    title: "the command gets its arguments, stdin and unusual variables, and decides the status",
    script: `echo in | env a.b=c $LOCK perl -e 'print join "|", @ARGV, $ENV{"a.b"}, <STDIN>; exit 7' -- -n '' 'é *'; echo $?`,
    output: "-n||é *|c|in\n7",
  },
  {
    title: "a waiter leaves shared pipes blocking, even if it loads code that uses them",
    files: { blocking },
    script: `: | { $LOCK sh -c 'touch began; await go; blocking' <&0 & await began
      DLOCK_URL=waiter.mjs $LOCK true <&0 & awaitWaiter; touch go; wait; } 2>&1 | cat`,
    output: "blocking blocking blocking",
  },
  {
    title: "the command has the descriptors of the caller, and no others",
    script: `mkfifo fifo; list='ls /proc/$$/fd; echo three >&3; cat <&5; echo high >&40; cat "$0"'
      run() { "$@" bash -c "$list" <(echo substituted) 3>&1 5<<<five 8<>fifo 40>&1; }
      run > bare; run \${LOCK/flock/flock --close} > wrapped; diff bare wrapped; grep -v '^[0-9]' wrapped`,
    output: "three\nfive\nhigh\nsubstituted",
  },
  ...["", "3</dev/null 4</dev/null 5</dev/null"].map((redirections): Row => ({
    title: `make shares its job slots with a make under the lock ${redirections}`,
    needs: ["make"],
    files: {
      Makefile: "all:\n\t+@$(LOCK) $(MAKE) a b\na:\n\t@touch a; ./await b\nb:\n\t@touch b; ./await a; echo both\n",
    },
    script: `timeout 30 make -s -j2 ${redirections}`,
    output: "both",
  })),
  ...["HUP", "INT", "QUIT", "TERM", "USR1", "USR2", "WINCH"].map((name): Row => ({
    title: `SIG${name} reaches the command, and not the step that it runs`,
    files: {
      parent: `#!/usr/bin/env perl
        $| = 1; $SIG{${name}} = sub { print "command\\n"; open my $file, ">", "got" };
        open my $file, ">", "pid"; print $file $$; close $file;
        if (!fork) { $SIG{${name}} = sub { print "step\\n" }; open $file, ">", "began"; 
          for (1 .. 400) { last if -e "go"; select undef, undef, undef, 0.05 } exit }
        wait;`,
    },
    script: `$LOCK parent & await began; signal ${name}; await got; touch go; wait`,
    output: "command",
  })),
  {
    title: "a signal to the process group reaches the step too",
    files: { ending },
    script: `ending $LOCK bash -c 'trap : TERM; sh -c "touch began; exec sleep 60"; echo step $? > step; touch ended' >/dev/null 2>&1 &
      await began; kill -TERM -- -$(cat group); await ended; wait; cat step`,
    output: "step 143",
  },
  ...Object.entries({ HUP: 1, INT: 2, TERM: 15 }).map(([name, number]): Row => ({
    title: `the wrapper dies from a SIG${name} that ends its command`,
    files: { ending },
    script: `ending $LOCK sh -c 'touch began; exec sleep 60' & await began; kill -${name} -- -$(cat group); wait`,
    output: `signal ${number}`,
  })),
  {
    title: "a waiter dies from SIGTERM, but not from SIGWINCH",
    files: { ending, job },
    script: `$LOCK job & await began; DLOCK_URL=waiter.mjs ending $LOCK echo ran & awaitWaiter
      kill -WINCH $(cat group); ${settle}; kill -TERM $(cat group); wait $!; touch go; wait`,
    output: "signal 15\nfinished",
  },
  {
    title: "the wrapper exits with a status if only the command was signalled, or exits with 130",
    files: { ending },
    script: `ending $LOCK sh -c 'kill -TERM $$'; ending $LOCK sh -c 'exit 130'`,
    output: "status 143\nstatus 130",
  },
  ...Object.entries({
    "under nohup": "nohup $LOCK job",
    "in a script under nohup": `nohup sh -c '$LOCK job; exit'`,
    "in a shell that ignores SIGHUP": `sh -c 'trap "" HUP; $LOCK job; exit'`,
  }).map(([where, line]): Row => ({
    title: `${where}, the command and a waiter survive a hangup`,
    files: { job },
    script: `set -m; ${line} </dev/null & first=$!; await began
      DLOCK_URL=waiter.mjs ${line} </dev/null & set +m; awaitWaiter
      kill -HUP -- -$first -$!; ${settle}; touch go; wait`,
    output: "finished\nfinished",
  })),
  {
    title: "under nohup, the command ignores SIGHUP and has its whole environment",
    script: `nohup env a.b=c $LOCK perl -e 'print join " ", $SIG{HUP}, $ENV{"a.b"}'`,
    output: "IGNORE c",
  },
  {
    title: "under nohup, SIGHUP still reloads a command that handles it",
    files: { counter },
    script: `nohup $LOCK sh -c 'echo $$ > pid; exec counter HUP' & await began; signal HUP; await got; touch go; wait`,
    output: "received 1",
  },
  {
    title: "a program that was started by nohup and handles SIGHUP does not pass nohup on",
    script: `nohup perl -e '$SIG{HUP} = sub {}; system @ARGV' $LOCK perl -e 'print $SIG{HUP} // "default"'`,
    output: "default",
  },
  {
    title: "under nohup in sh, the command survives the end of its terminal, and the wrapper exits with its status",
    needs: ["terminal"],
    files: { job },
    script: `script -qec 'sh -c "trap : HUP; nohup $LOCK job; echo \\$? > status.new; mv status.new status"; exit' /dev/null >/dev/null <>keyboard &
      await began; disown; kill -KILL $!; ${settle}; touch go; await status; cat nohup.out status`,
    output: "finished\n0",
  },
  {
    title: "in a terminal, Ctrl-C reaches the command once",
    needs: ["terminal"],
    files: { counter },
    script: `{ await began; printf '\\3'; await got; ${settle}; touch go; await ended; } |
      script -qec "trap : INT; $LOCK counter INT > out; await counted; touch ended" /dev/null >/dev/null; cat out`,
    output: "received 1",
  },
  {
    title: "in a terminal, a signal to the job reaches the command once",
    needs: ["terminal"],
    files: { counter, ending },
    script: `script -qec "ending $LOCK counter TERM > out; await counted" /dev/null <>keyboard &
      await began; kill -TERM -- -$(cat group); await got; ${settle}; touch go; wait $!; grep received out`,
    output: "received 1",
  },
  {
    title: "terminal settings that the command changes are not reset",
    needs: ["terminal"],
    script: `script -qec "$LOCK stty -echo; stty -a" /dev/null <>keyboard | grep -ow -- '-\\?echo'`,
    output: "-echo",
  },
  {
    title: "as pid 1, the wrapper exits with the command's status",
    needs: ["unshare"],
    script: `unshare --map-root-user --pid --fork --mount-proc $LOCK sh -c 'echo $PPID; exit 7'; echo $?`,
    output: "1\n7",
  },
  {
    title: "under an init process, orphans leave no zombies",
    needs: ["unshare"],
    files: {
      orphan: `#!/bin/sh\n(true & echo $! > pid); for _ in $(seq 400); do [ -e /proc/$(cat pid) ] || exit 0; sleep 0.05; done; exit 1`,
    },
    script: `unshare --map-root-user --pid --fork --mount-proc bash -c '$LOCK orphan; echo $?'`,
    output: "0",
  },
  {
    title: "-c runs a string in $SHELL",
    script: `SHELL=bash; \${LOCK% --} -c 'echo \${BASH_VERSION:+bash} | tr a-z A-Z; exit 3'; echo $?
      env -u SHELL \${LOCK% --} --command 'echo $0'`,
    output: "BASH\n3\n/bin/sh",
  },
];

test.for(rows)("$title", async ({ script, output, files: ownFiles, needs = [] }, context) => {
  const files = { ...ownFiles, "waiter.mjs": waiter };
  skipWithout(context, ["flock", "perl", ...needs]);
  const [flock, dlock] = await Promise.all([
    shell(`${wrappers.flock}\n${script}`, files),
    shell(`${wrappers.dlock}\n${script}`, files),
  ]);
  expect({ flock, dlock }).toEqual({ flock: output, dlock: output });
});
