const tsconfig = { target: "es2022", module: "commonjs", strict: true, skipLibCheck: true, types: ["jest", "node"] };

module.exports = { testEnvironment: "node", transform: { "\\.ts$": ["ts-jest", { tsconfig }] } };
