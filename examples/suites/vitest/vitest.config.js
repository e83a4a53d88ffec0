export default { test: { globalSetup: "./database.js" } };
