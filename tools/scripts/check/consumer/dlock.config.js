module.exports = { backends: { main: "sqlite:./${DLOCK_NAME:-locks}.db" } };
