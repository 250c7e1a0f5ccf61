import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import typescript from "typescript-eslint";

const localTime = ["getHours", "setHours", "getMinutes", "getDay", "getDate", "setDate", "getMonth", "getFullYear", "toLocaleDateString", "toLocaleTimeString"];

export default defineConfig({
  files: ["**/*.{ts,tsx,mts,cts}"],
  extends: [js.configs.recommended, typescript.configs.recommended],
  rules: {
    "no-restricted-properties": ["error", ...localTime.map(property => ({ property, message: "It ignores the choice of UTC: use time.ts." }))],
  },
});
