// scripts/lint copies this file next to the ESLint that it installs. Patterns are relative to the project's root.
import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  { rules: { complexity: ["error", 25], eqeqeq: ["error", "smart"], "no-var": "error", "prefer-const": "error" } },
  { files: ["**/web/**/*.js"], languageOptions: { globals: globals.browser } },
  { ignores: ["**/web/**"], languageOptions: { globals: globals.node } },
  {
    // The scripts of a report are concatenated into one page and share these names.
    files: ["src/bruit/report/web/*.js"],
    languageOptions: { sourceType: "script", globals: { bruit: "readonly", Chart: "readonly" } },
  },
];
