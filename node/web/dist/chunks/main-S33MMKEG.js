import"./chunk-TLECIGZN.js";
