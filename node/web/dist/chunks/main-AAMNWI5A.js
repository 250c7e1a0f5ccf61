import"./chunk-SQCN5RSN.js";
