import"./chunk-DL3CDUEM.js";
