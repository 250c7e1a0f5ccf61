import"./chunk-Q6XGTATC.js";
