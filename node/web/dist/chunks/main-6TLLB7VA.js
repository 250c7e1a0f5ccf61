import"./chunk-YRG2HVRM.js";
