import"./chunk-EWLMV45O.js";
