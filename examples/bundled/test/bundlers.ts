import { join } from "node:path";
import commonjs from "@rollup/plugin-commonjs";
import json from "@rollup/plugin-json";
import nodeResolve from "@rollup/plugin-node-resolve";
import { build, type BuildOptions } from "esbuild";
import { rollup } from "rollup";
import webpack from "webpack";

/** Bundles a program into one file, and resolves with the warnings. */
type Bundle = (program: string, file: string) => Promise<readonly string[]>;

/** The bundlers, by the name of their output file. */
export const bundlers: Readonly<Record<string, Bundle>> = {
  "esbuild.cjs": withEsbuild({ format: "cjs" }),
  // Drivers are CommonJS, and call `require`.
  "esbuild.mjs": withEsbuild({
    format: "esm",
    banner: { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' },
  }),
  "rollup.mjs": withRollup,
  "webpack.cjs": withWebpack,
};

function withEsbuild(options: BuildOptions): Bundle {
  return async (program, outfile) => {
    const shared: BuildOptions = { bundle: true, platform: "node", target: "node26", logLevel: "silent" };
    const { warnings } = await build({ entryPoints: [program], outfile, ...shared, ...options });
    return warnings.map(({ text, location }) => `${location?.file}: ${text}`);
  };
}

async function withRollup(program: string, file: string): Promise<readonly string[]> {
  const warnings: string[] = [];
  const bundle = await rollup({
    input: program,
    plugins: [nodeResolve({ preferBuiltins: true, exportConditions: ["node"] }), commonjs(), json()],
    onwarn: ({ message }) => warnings.push(message),
  });
  await bundle.write({ file, inlineDynamicImports: true });
  await bundle.close();
  return warnings;
}

function withWebpack(program: string, file: string): Promise<readonly string[]> {
  const output = { path: join(file, ".."), filename: file.replace(/^.*\//, "") };
  return new Promise((resolve, reject) => {
    webpack(
      { mode: "production", target: "node26", entry: program, output, optimization: { minimize: false } },
      (error, stats) => {
        const { errors = [], warnings = [] } = stats?.toJson({ all: false, errors: true, warnings: true }) ?? {};
        const [failure = error] = errors;
        if (failure) reject(new Error(failure.message));
        else resolve(warnings.map(({ moduleName, message }) => `${moduleName}: ${message}`));
      },
    );
  });
}
