// What a project has that was begun with Jest and ts-jest, as those of NestJS.
const tsconfig = { module: "commonjs", moduleResolution: "node", target: "es2022", strict: true, types: ["jest"] };

module.exports = { testMatch: ["**/jest-require.test.ts"], transform: { "\\.ts$": ["ts-jest", { tsconfig }] } };
