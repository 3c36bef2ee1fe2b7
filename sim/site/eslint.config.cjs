const { configs } = require("@eslint/js");
const { browser, worker } = require("globals");

module.exports = [configs.recommended, { languageOptions: { sourceType: "script", globals: { ...browser, ...worker } } }];
