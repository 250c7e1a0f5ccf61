import"./chunk-2OCDIZOJ.js";
