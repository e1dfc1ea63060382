// The typical setup of a project with Jest and ts-jest, such as a NestJS project.
const tsconfig = { module: "commonjs", target: "es2022", strict: true, types: ["jest"] };

module.exports = { testMatch: ["**/jest-require.test.ts"], transform: { "\\.ts$": ["ts-jest", { tsconfig }] } };
