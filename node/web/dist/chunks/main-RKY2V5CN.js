import"./chunk-NFUQBC5B.js";
