const fs = require("node:fs");
const path = require("node:path");
const { defineConfig } = require("@playwright/test");

// Without a Chromium on the PATH, Playwright uses its own.
const executablePath = ["chromium-headless-shell", "chromium"]
  .flatMap((name) => process.env.PATH.split(path.delimiter).map((directory) => path.join(directory, name)))
  .find((file) => fs.existsSync(file));

module.exports = defineConfig({
  testDir: "tests",
  reporter: "list",
  use: {
    baseURL: process.env.BASE_URL ?? "http://localhost:8000",
    // Chromium's own sandbox works neither as root nor in bruit. Without it, Playwright passes --no-sandbox.
    launchOptions: { executablePath, chromiumSandbox: process.getuid?.() !== 0 && !process.env.BRUIT_NODE },
  },
});
