export default { transform: {}, testEnvironment: "node", testMatch: ["**/*.test.mjs"] };
